/** The Python frontend. */
import type { Linter } from 'eslint';
import { createPythonDialect } from '../../fixes/tree-sitter/python/index.ts';
import { loadParser, type Frontend } from '../parser.ts';
import { lowerPython } from '../../frontends/python/declarations.ts';
import { comparesBytes } from '../../frontends/python/replies.ts';
import { RESPELLINGS } from '../../frontends/python/respellings.ts';

const python: Frontend = {
  name: 'python',
  comment: '#',
  throws: true,
  respellings: RESPELLINGS,
  lower: lowerPython,
  comparesBytes,
  replies: { OK: 'True', true: 'True', false: 'False', null: 'None' },
  createDialect: createPythonDialect,
};

export const loadPython = (): Promise<Linter.Parser> => loadParser(python);
