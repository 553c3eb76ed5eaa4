/** Programs under the engine, as they stand: `// ! defect` ends each line that gets a finding. */
import { parseForESLint } from '@typescript-eslint/parser';
import { describe, test } from 'vitest';
import { analyze, type Defect, type AnalysisResult } from '../../../eslint-plugin/engine/index.ts';
import { NO_NAMES } from '../../../eslint-plugin/engine/models/index.ts';
import type { Program } from '../../../eslint-plugin/engine/syntax.ts';
import { expectMarkedFindings } from '../../support/cases.ts';
import { linkParents } from '../parents.ts';

/** What most examples begin with. */
export const START = `import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
const redis = new Redis();
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const EXTEND = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0";
`;

export function parse(code: string): Program {
  const { ast } = parseForESLint(code, { range: true, loc: true, sourceType: 'module' });
  return linkParents(ast as Program);
}

/** The installed major versions of clients and lock libraries, by package. */
export type Majors = Readonly<Record<string, number>>;

export const judged = (code: string, majors: Majors = {}): AnalysisResult =>
  analyze(parse(code), { path: 'a.ts', resolve: () => null, names: NO_NAMES, majors });

/**
 * One test for each program.
 * @param about the defects that are asked for; programs may have others
 * @param programs by what they show
 */
export function expectMarked(
  about: readonly Defect[],
  programs: Readonly<Record<string, string>>,
  majors?: Majors,
): void {
  describe(about.join(', '), () => {
    test.each(Object.entries(programs))('%s', (_, code) => {
      const found = judged(code, majors)
        .findings.filter(({ defect }) => about.includes(defect))
        .map(({ defect, site }) => ({ line: site.loc.start.line, id: defect }));
      expectMarkedFindings(code, found);
    });
  });
}
