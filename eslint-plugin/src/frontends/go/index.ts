/** The Go frontend. */
import type { Linter } from 'eslint';
import { createGoDialect } from '../../fixes/emit/go/index.js';
import { loadParser, type Frontend } from '../parser.js';
import { lowerGo } from './declarations.js';
import { RESPELLINGS } from './respellings.js';

const go: Frontend = {
  name: 'go',
  comment: '//',
  throws: false,
  respellings: RESPELLINGS,
  lower: lowerGo,
  createDialect: createGoDialect,
};

/** @param folder the directory of the tree-sitter grammars */
export const loadGo = (folder: URL): Promise<Linter.Parser> => loadParser(go, folder);
