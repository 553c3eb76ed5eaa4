/** Counts the racing locks of a checkout that `--fix` repairs. Lockproof judges its own result here, and the compiler checks it. */
import { runCheck, withCopy } from './check.ts';
import { installRuntime } from './install-runtime.ts';
import { listNewTypeErrors } from './type-errors.ts';

/** The rules whose findings mean that a request can delete or renew the next holder's lock. */
const RACE_RULES = new Set(
  ['require-unique-token', 'no-get-then-del', 'no-blind-release', 'no-blind-renew'].map(
    (rule) => `lockproof/${rule}`,
  ),
);

interface Change {
  readonly file: string;
  readonly diff: string;
}

interface Output {
  readonly findings: readonly { readonly rule: string }[];
  /** A lock's `findings` are indexes into the list above. */
  readonly locks: readonly { readonly verdict: string; readonly findings: readonly number[] }[];
  readonly changes?: readonly Change[];
}

export interface FixResult {
  readonly racing: number;
  /** The racing locks that `--fix` has repaired. */
  readonly safe: number;
  /** The racing locks that are repaired once the unsafe fixes have been applied too. */
  readonly unsafe: number;
  /** Whether no finding of any rule is left after each of the two steps. */
  readonly isGreen: { readonly safe: boolean; readonly unsafe: boolean };
  readonly newTypeErrors: readonly string[];
  readonly changes: readonly Change[];
}

const countRacing = ({ locks, findings }: Output): number =>
  locks.filter((lock) => lock.findings.some((index) => RACE_RULES.has(findings[index]?.rule ?? ''))).length;

const countUndecided = ({ locks }: Output): number =>
  locks.filter(({ verdict }) => verdict === 'undecided').length;

/** A lock that has only gone from racing to undecided is not repaired. */
export function countRepaired(before: Output, after: Output): number {
  const newlyUndecided = Math.max(0, countUndecided(after) - countUndecided(before));
  return Math.max(0, countRacing(before) - countRacing(after) - newlyUndecided);
}

/** Returns null for a checkout without a racing lock. */
export const measureFixes = (checkout: string): Promise<FixResult | null> =>
  withCopy(checkout, (copy) => {
    installRuntime(copy);
    const check = (...flags: string[]): Output => JSON.parse(runCheck(copy, ...flags)) as Output;
    const before = check();
    if (countRacing(before) === 0) return null;
    const safe = check('--fix');
    const unsafe = safe.findings.length > 0 ? check('--fix', '--unsafe-fixes') : { ...safe, changes: [] };
    const changes = [safe, unsafe].flatMap((run) => run.changes ?? []);
    return {
      racing: countRacing(before),
      safe: countRepaired(before, safe),
      unsafe: countRepaired(before, unsafe),
      isGreen: { safe: safe.findings.length === 0, unsafe: unsafe.findings.length === 0 },
      newTypeErrors: listNewTypeErrors(checkout, copy, [...new Set(changes.map(({ file }) => file))]),
      changes,
    };
  });
