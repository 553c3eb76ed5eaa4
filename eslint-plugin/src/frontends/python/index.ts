/** Python: `languageOptions: { parser }` for `.py` files. Whoever imports this has some; nobody else loads any of it. */
import type { Linter } from 'eslint';
import { loadParser, type Language } from '../parser.js';
import { repairsOf } from '../repairs/index.js';
import { readPython } from './declarations.js';
import { useClientLock } from './repairs/client-lock.js';
import { handFor } from './repairs/hand.js';
import { comparesBytes } from './replies.js';

const python: Language = {
  name: 'python',
  comment: '#',
  throws: true,
  read: readPython,
  comparesBytes,
  replies: { OK: 'True', true: 'True', false: 'False', null: 'None' },
  repair: (root, wrong) => {
    const open = () => handFor(root);
    return [...repairsOf(root, wrong, open), ...useClientLock(root, wrong, open())];
  },
};

/** @param folder with the grammars; for those who bundle them in a place of their own */
export const loadPython = (folder: URL): Promise<Linter.Parser> => loadParser(python, folder);
