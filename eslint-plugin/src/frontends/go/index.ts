/** The Go frontend. */
import type { Linter } from 'eslint';
import { loadParser, type Language } from '../parser.js';
import { lowerGo } from './declarations.js';
import { repairLock } from './repairs/index.js';

const go: Language = {
  name: 'go',
  comment: '//',
  throws: false,
  read: lowerGo,
  repair: (root, wrong, { neighbours }) => [repairLock(root, wrong, neighbours('.go'))],
};

/** @param folder the directory of the tree-sitter grammars */
export const loadGo = (folder: URL): Promise<Linter.Parser> => loadParser(go, folder);
