/** The Java frontend. */
import type { Linter } from 'eslint';
import { createJavaDialect } from '../../fixes/tree-sitter/java/index.ts';
import { loadParser, type Frontend } from '../parser.ts';
import { lowerJava } from '../../frontends/java/declarations.ts';
import { RESPELLINGS } from '../../frontends/java/respellings.ts';

const java: Frontend = {
  name: 'java',
  comment: '//',
  throws: true,
  respellings: RESPELLINGS,
  lower: lowerJava,
  createDialect: createJavaDialect,
};

export const loadJava = (): Promise<Linter.Parser> => loadParser(java);
