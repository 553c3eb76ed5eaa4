/** The Java frontend. */
import type { Linter } from 'eslint';
import { createJavaDialect } from '../../fixes/emit/java/index.js';
import { loadParser, type Frontend } from '../parser.js';
import { lowerJava } from './declarations.js';

const java: Frontend = {
  name: 'java',
  comment: '//',
  throws: true,
  lower: lowerJava,
  createDialect: createJavaDialect,
};

/** @param folder the directory of the tree-sitter grammars */
export const loadJava = (folder: URL): Promise<Linter.Parser> => loadParser(java, folder);
