/** Java: `languageOptions: { parser }` for `.java` files. Whoever imports this has some; nobody else loads any of it. */
import type { Linter } from 'eslint';
import { loadParser, type Language } from '../parser.js';
import { repairsOf } from '../repairs/index.js';
import { readJava } from './declarations.js';
import { handFor } from './repairs/hand.js';
import { unlockOwn } from './repairs/redisson.js';

const java: Language = {
  name: 'java',
  comment: '//',
  throws: true,
  read: readJava,
  repair: (root, wrong) => [...unlockOwn(root, wrong), ...repairsOf(root, wrong, () => handFor(root))],
};

/** @param folder with the grammars; for those who bundle them in a place of their own */
export const loadJava = (folder: URL): Promise<Linter.Parser> => loadParser(java, folder);
