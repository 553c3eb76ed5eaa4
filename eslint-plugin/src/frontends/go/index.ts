/** The Go frontend. */
import type { Linter } from 'eslint';
import { readNeighbours } from '../files.js';
import { loadParser, type Frontend } from '../parser.js';
import { lowerGo } from './declarations.js';
import { repairLock } from './repairs/index.js';

const go: Frontend = {
  name: 'go',
  comment: '//',
  throws: false,
  lower: lowerGo,
  repair: (root, wrong, context) => [repairLock(root, wrong, readNeighbours(context, '.go'))],
};

/** @param folder the directory of the tree-sitter grammars */
export const loadGo = (folder: URL): Promise<Linter.Parser> => loadParser(go, folder);
