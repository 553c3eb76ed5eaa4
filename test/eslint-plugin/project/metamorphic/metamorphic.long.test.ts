/**
 * Renaming locals, or moving constants, scripts and helpers to another file, changes no verdict and never makes a fix safer.
 * By default a sample of the fixtures is run. `npm run test:deep` runs all, and `SEED=2` makes other choices.
 */
import { expect, test } from 'vitest';
import { draw } from '../../../../scripts/quality/draw.ts';
import type { Files } from '../../../support/project.ts';
import { isInShare } from '../../../support/share.ts';
import { isScript, manifest } from '../../fixes/fix-project.ts';
import { renameLocals } from '../../fixes/golden/rename-locals.ts';
import { moveDeclarations, moveStrings, type Choose } from './moves.ts';
import { listPrograms, type Program } from './programs.ts';
import { setUp } from '../../../support/hosts/api.ts';

/** Returns the files that replace one file, or null if the change does not apply to it. */
type Change = (path: string, text: string, choose: Choose, program: Program) => Files | null;

const CHANGES: Readonly<Record<string, Change>> = {
  'locals are renamed': (path, text, _, { keepNames }) => ({ [path]: renameLocals(path, text, keepNames) }),
  'strings move': (path, text, choose) => moveStrings(path, text, choose),
  'strings move to CommonJS': (path, text, choose) => moveStrings(path, text, choose, 'commonjs'),
  'some declarations move': moveDeclarations,
  'all declarations move': (path, text) => moveDeclarations(path, text, () => true),
};

const VERDICTS = ['wrong', 'undecided', 'pass'] as const;
const FIX_KINDS = ['declined', 'unsafe', 'safe'] as const;

interface Result {
  /** The worst among the locks. */
  readonly verdict: (typeof VERDICTS)[number] | undefined;
  /** For each rule that reports, its least safe fix as an index into `FIX_KINDS`. */
  readonly safety: ReadonlyMap<string, number>;
}

async function check(files: Files): Promise<Result> {
  const { project, locks, summarize } = setUp({ 'package.json': manifest(true), ...files });
  const verdicts = (await locks()).map(({ verdict }) => verdict);
  const safety = new Map<string, number>();
  for (const path of Object.keys(files).filter(isScript))
    for (const finding of (await summarize(path)).findings) {
      const { kind } = await project.planFix(finding);
      safety.set(finding.rule, Math.min(FIX_KINDS.indexOf(kind), safety.get(finding.rule) ?? Infinity));
    }
  return { verdict: VERDICTS.find((verdict) => verdicts.includes(verdict)), safety };
}

/**
 * In these a helper has a script that no caller runs. It is reached only by pairing helpers by name within one file, so the warning
 * about its dropped reply comes and goes. The verdict and all other findings must still agree.
 */
const WITH_UNUSED_SCRIPT = new Set([
  'fixes/obstacles/optional-token-that-another-releaser-omits.txtar',
  'fixes/obstacles/optional-token-whose-fallback-does-more.txtar',
  'fixes/route/optional-token-with-else.txtar',
  'fixes/style/default-goes-from-its-comment.txtar',
]);

/** Known gap: here a function that only calls the release helper is reported as a non-holder only if it imports that helper. */
const WITH_LONE_RELEASE = 'fixes/obstacles/forced-release-that-retries.txtar';

/** Known gap: if only the release's helper is imported, its caller is not run as a later request. The lock then lists a gap there. */
const WITH_LATER_REQUEST = 'fixes/verification/owner-that-acquires-again-is-not-refused.txtar';

const CHECK_IS_NOT_SEEN = { 'lockproof/no-get-then-del': 'lockproof/no-blind-release' };

/**
 * Known gaps, with today's result: once this function stands in another file, each of these rules gives way to another rule, or to
 * none. The lock stays wrong.
 */
const CHANGED_WITH_FUNCTION: Readonly<
  Record<string, readonly [fn: string, rules: Record<string, string | null>]>
> = {
  // An imported function that only assigns to a variable is not run.
  'fixes/renewal/write-to-module-variable.txtar': ['put', { 'lockproof/require-renewal': null }],
  // No request both acquires and ends these locks, and a part of the owner check now stands in another file.
  'fixes/channels/callbacks-that-are-bound.txtar': ['Seat', CHECK_IS_NOT_SEEN],
  'fixes/checks/caller-checks-and-helper-deletes.txtar': ['drop', CHECK_IS_NOT_SEEN],
  'fixes/checks/helper-passes-the-test-to-a-callback.txtar': ['holds', CHECK_IS_NOT_SEEN],
  'fixes/checks/set-xx-behind-a-helper.txtar': ['read', { 'lockproof/require-unique-token': null }],
  // Once the function is exported, other callers may pass it an id that they share.
  'fixes/readers/key-from-an-id-that-passes-many-calls.txtar': [
    'settle',
    { 'lockproof/require-shared-key': null },
  ],
  'fixes/readers/key-from-such-an-id-reaches-unknown-code.txtar': [
    'settle',
    { 'lockproof/require-shared-key': null },
  ],
  // A later request may call an exported release, so the lock counts as a hold.
  'fixes/ordering/finally-where-only-the-holder-calls-the-helper.txtar': [
    'unlock',
    { 'lockproof/require-release': null, 'lockproof/require-unique-token': null },
  ],
};

function applyKnownGap(original: Result, { name }: Program, changed: readonly [string, string][]): Result {
  const [fn, rules = {}] = CHANGED_WITH_FUNCTION[name] ?? [];
  const hasMoved =
    fn &&
    changed.some(
      ([path, text]) => path.startsWith('moved-') && new RegExp(`(?:function|const) ${fn}\\b`).test(text),
    );
  const safety = [...original.safety].flatMap(([rule, kind]) =>
    rules[rule] === null ? [] : [[rules[rule] ?? rule, kind] as const],
  );
  return hasMoved ? { ...original, safety: new Map(safety) } : original;
}

const verdictOf = ({ verdict, safety }: Result, { name }: Program): object => ({
  verdict,
  rules: [...safety.keys()]
    .filter((rule) => rule !== 'lockproof/no-unchecked-release' || !WITH_UNUSED_SCRIPT.has(name))
    .filter((rule) => rule !== 'lockproof/no-release-without-acquire' || name !== WITH_LONE_RELEASE)
    .filter((rule) => rule !== 'lockproof/no-ignored-lease-loss' || name !== WITH_LATER_REQUEST)
    .sort(),
});

const programs = listPrograms().filter(
  ({ name, files }) => Object.keys(files).some(isScript) && isInShare(0.03, name),
);

async function compareChanges(program: Program): Promise<void> {
  const original = await check(program.files);
  for (const [title, change] of Object.entries(CHANGES)) {
    const choose: Choose = (text) => draw(program.name, title, text) < 0.5;
    const changed = Object.entries(program.files).flatMap(([path, text]) =>
      isScript(path) ? Object.entries(change(path, text, choose, program) ?? {}) : [],
    );
    if (changed.length === 0) continue;
    const result = await check({ ...program.files, ...Object.fromEntries(changed) });
    const context = `When ${title}:\n${changed.map(([path, text]) => `-- ${path} --\n${text}`).join('')}`;
    expect
      .soft(verdictOf(result, program), context)
      .toEqual(verdictOf(applyKnownGap(original, program, changed), program));
    const safer = [...result.safety].filter(([rule, kind]) => kind > (original.safety.get(rule) ?? kind));
    expect.soft(safer, context).toEqual([]);
  }
}

for (const program of programs) test(program.name, () => compareChanges(program));
