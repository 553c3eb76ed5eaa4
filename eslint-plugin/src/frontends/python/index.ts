/** The Python frontend. */
import type { Linter } from 'eslint';
import { loadParser, type Frontend } from '../parser.js';
import { repairsOf } from '../repairs/index.js';
import { lowerPython } from './declarations.js';
import { useClientLock } from './repairs/client-lock.js';
import { handFor } from './repairs/hand.js';
import { comparesBytes } from './replies.js';

const python: Frontend = {
  name: 'python',
  comment: '#',
  throws: true,
  lower: lowerPython,
  comparesBytes,
  replies: { OK: 'True', true: 'True', false: 'False', null: 'None' },
  repair: (root, wrong) => {
    const open = () => handFor(root);
    return [...repairsOf(root, wrong, open), ...useClientLock(root, wrong, open())];
  },
};

/** @param folder the directory of the tree-sitter grammars */
export const loadPython = (folder: URL): Promise<Linter.Parser> => loadParser(python, folder);
