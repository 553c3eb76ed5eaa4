/** The flags of `lockproof check`. */
import { availableParallelism } from 'node:os';
import { PRESETS, type Preset } from '../../workspace/settings.ts';
import type { Call } from '../command.ts';
import { Problem, type COMMON, type Options } from '../shared/command.ts';
import type { Texts } from '../texts.ts';
import { ruleName } from './result.ts';

const THRESHOLDS = ['error', 'warning', 'undecided'] as const;
const JSON_FORMATS = ['json', 'sarif', 'gitlab'] as const;
const FORMATS = ['text', 'agent', 'github', ...JSON_FORMATS] as const;
export type Format = (typeof FORMATS)[number];

export const isJsonFormat = (format: Format): boolean => JSON_FORMATS.some((each) => each === format);

/** Each thread compiles and warms up its own analyser, so more of them mostly add memory. */
const MAX_DEFAULT_THREADS = 4;

export const FLAGS = {
  fix: { type: 'boolean' },
  'fix-dry-run': { type: 'boolean' },
  'unsafe-fixes': { type: 'boolean' },
  locks: { type: 'boolean' },
  since: { type: 'string', value: 'REF' },
  exclude: { type: 'string', value: 'PATTERN', multiple: true },
  languages: { type: 'string', value: 'go,java,python' },
  preset: { type: 'string', value: PRESETS.join('|') },
  rule: { type: 'string', value: 'NAME', multiple: true },
  'no-eslint-config': { type: 'boolean' },
  'fail-on': { type: 'string', value: THRESHOLDS.join('|') },
  format: { type: 'string', value: 'NAME' },
  'output-file': { type: 'string', value: 'FILE' },
  baseline: { type: 'string', value: 'FILE' },
  'no-baseline': { type: 'boolean' },
  'prune-baseline': { type: 'boolean' },
  'update-baseline': { type: 'boolean' },
  'no-cache': { type: 'boolean' },
  threads: { type: 'string', value: 'N' },
} as const satisfies Options;

type Flags = Call<typeof COMMON & typeof FLAGS>['values'];

interface Report {
  readonly format: Format;
  readonly path: string;
}

export interface CheckOptions extends Pick<Flags, 'baseline' | 'since'> {
  /** False with `--no-eslint-config`: then no code of the checked project may run. */
  readonly trustsProject: boolean;
  readonly paths: readonly string[];
  readonly exclude: readonly string[];
  /** Undefined selects all languages. */
  readonly languages: readonly string[] | undefined;
  /** Undefined leaves the choice to the configuration. */
  readonly preset: Preset | undefined;
  /** The only rules to run, without their prefix. Undefined leaves the choice to the preset. */
  readonly rules: readonly string[] | undefined;
  /** That of the standard output. */
  readonly format: Format;
  /** What `--output-file` receives. */
  readonly report: Report | null;
  readonly failOn: (typeof THRESHOLDS)[number];
  /** True if no flag has chosen `failOn`, so that the configuration may. */
  readonly isDefaultFailOn: boolean;
  readonly fix: 'write' | 'preview' | null;
  readonly unsafeFixes: boolean;
  readonly usesCache: boolean;
  readonly listsLocks: boolean;
  readonly prunesBaseline: boolean;
  readonly updatesBaseline: boolean;
  /** True if the baselines that the configuration names apply. A flag's baseline replaces them. */
  readonly usesConfiguredBaseline: boolean;
  readonly threads: { readonly count: number; readonly isForced: boolean };
}

/** The flags that write a baseline, and those that each of them rules out. */
const RIVALS = [
  ['prune-baseline', ['no-baseline', 'fix-dry-run']],
  ['update-baseline', ['no-baseline', 'fix-dry-run', 'prune-baseline', 'since', 'rule']],
] as const;

/** @throws Problem for an invalid value or combination */
export function readOptions(paths: readonly string[], flags: Flags, texts: Texts): CheckOptions {
  const choose = <Choice>(flag: keyof Flags, choices: readonly Choice[]): Choice | undefined => {
    const choice = choices.find((each) => each === flags[flag]);
    if (choice === flags[flag]) return choice;
    throw new Problem(texts.invalidChoice(`--${flag}`, String(flags[flag]), choices.join(', ')));
  };
  const fix = flags['fix-dry-run'] ? 'preview' : flags.fix ? 'write' : null;
  if (flags['unsafe-fixes'] && !fix) throw new Problem(texts.check.needsFlag('--unsafe-fixes', '--fix'));
  for (const [flag, rivals] of RIVALS) {
    const rival = flags[flag] && rivals.find((each) => flags[each]);
    if (rival) throw new Problem(texts.check.cannotCombine(`--${flag}`, `--${rival}`));
  }
  const format = choose('format', FORMATS) ?? (flags.json ? 'json' : 'text');
  const path = flags['output-file'];
  const rules = flags.rule?.map((rule) => ruleName({ rule }));
  return {
    ...flags,
    paths,
    fix,
    exclude: (flags.exclude ?? []).map((pattern) => pattern.replace(/^\.\//, '/')),
    languages: flags.languages?.toLowerCase().split(/\s*,\s*/),
    preset: choose('preset', PRESETS),
    rules,
    // A CI log should show the findings that went into a file.
    format: flags.json ? 'json' : path === undefined ? format : 'text',
    report: path === undefined ? null : { format, path },
    failOn: choose('fail-on', THRESHOLDS) ?? (rules?.includes('no-undecided-lock') ? 'undecided' : 'warning'),
    isDefaultFailOn: flags['fail-on'] === undefined && !rules,
    unsafeFixes: flags['unsafe-fixes'] ?? false,
    // Nothing that an edit rests on comes from an earlier run.
    usesCache: !flags['no-cache'] && !fix,
    listsLocks: flags.locks ?? false,
    trustsProject: !flags['no-eslint-config'],
    prunesBaseline: flags['prune-baseline'] ?? false,
    updatesBaseline: flags['update-baseline'] ?? false,
    usesConfiguredBaseline: flags.baseline === undefined && !flags['no-baseline'],
    threads: readThreads(flags.threads, texts),
  };
}

function readThreads(value: string | undefined, texts: Texts): CheckOptions['threads'] {
  // V8's compiler and garbage collector keep a second core busy for each thread.
  const count = Math.min(MAX_DEFAULT_THREADS, Math.ceil(availableParallelism() / 2));
  if (value === undefined) return { count, isForced: false };
  if (!/^[1-9]\d?$/.test(value)) throw new Problem(texts.invalidChoice('--threads', value, '1–99'));
  return { count: Number(value), isForced: true };
}
