/** Go: `languageOptions: { parser }` for `.go` files. Whoever imports this has some; nobody else loads any of it. */
import type { Linter } from 'eslint';
import { loadParser, type Language } from '../parser.js';
import { readGo } from './declarations.js';
import { repairLock } from './repairs/index.js';

const go: Language = {
  name: 'go',
  comment: '//',
  throws: false,
  read: readGo,
  repair: (root, wrong, { neighbours }) => [repairLock(root, wrong, neighbours('.go'))],
};

/** @param folder with the grammars; for those who bundle them in a place of their own */
export const loadGo = (folder: URL): Promise<Linter.Parser> => loadParser(go, folder);
