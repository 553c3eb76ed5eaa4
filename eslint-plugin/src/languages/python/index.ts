/** The Python frontend. */
import type { Linter } from 'eslint';
import { createPythonDialect } from '../../fixes/tree-sitter/python/index.js';
import { loadParser, type Frontend } from '../parser.js';
import { lowerPython } from '../../frontends/python/declarations.js';
import { comparesBytes } from '../../frontends/python/replies.js';
import { RESPELLINGS } from '../../frontends/python/respellings.js';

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

/** @param folder the directory of the tree-sitter grammars */
export const loadPython = (folder: URL): Promise<Linter.Parser> => loadParser(python, folder);
