/** The Go frontend. */
import type { Linter } from 'eslint';
import { createGoDialect } from '../../fixes/tree-sitter/go/index.ts';
import { loadParser, type Frontend } from '../parser.ts';
import { lowerGo } from '../../frontends/go/declarations.ts';
import { RESPELLINGS } from '../../frontends/go/respellings.ts';

const go: Frontend = {
  name: 'go',
  comment: '//',
  throws: false,
  respellings: RESPELLINGS,
  lower: lowerGo,
  createDialect: createGoDialect,
};

export const loadGo = (): Promise<Linter.Parser> => loadParser(go);
