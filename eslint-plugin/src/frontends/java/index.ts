/** The Java frontend. */
import type { Linter } from 'eslint';
import { loadParser, type Frontend } from '../parser.js';
import { repairsOf } from '../repairs/index.js';
import { lowerJava } from './declarations.js';
import { handFor } from './repairs/hand.js';
import { unlockOwn } from './repairs/redisson.js';

const java: Frontend = {
  name: 'java',
  comment: '//',
  throws: true,
  lower: lowerJava,
  repair: (root, wrong) => [...unlockOwn(root, wrong), ...repairsOf(root, wrong, () => handFor(root))],
};

/** @param folder the directory of the tree-sitter grammars */
export const loadJava = (folder: URL): Promise<Linter.Parser> => loadParser(java, folder);
