/** The Python frontend. */
import type { Linter } from 'eslint';
import { createPythonDialect } from '../../fixes/emit/python/index.js';
import { loadParser, type Frontend } from '../parser.js';
import { lowerPython } from './declarations.js';
import { comparesBytes } from './replies.js';
import { RESPELLINGS } from './respellings.js';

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
