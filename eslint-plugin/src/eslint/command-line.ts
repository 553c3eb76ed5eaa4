/** What ESLint's command line asks for. ESLint does not pass it to rules, so it is read from the process. */
import { realpathSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { lazy } from '../support/once.ts';
import { canonicalPath } from '../workspace/canonical-path.ts';
import { attempt } from '../workspace/errors.ts';
import { readText } from '../workspace/files.ts';
import { parseJsonObject } from '../workspace/json.ts';

const OPTIONS = {
  cache: { type: 'boolean' },
  'cache-location': { type: 'string', default: '.eslintcache' },
  fix: { type: 'boolean' },
  'fix-dry-run': { type: 'boolean' },
  format: { type: 'string', default: 'stylish' },
  'suppressions-location': { type: 'string', default: 'eslint-suppressions.json' },
  'suppress-all': { type: 'boolean' },
  'suppress-rule': { type: 'string', multiple: true },
} as const;

/** The options of ESLint 8 to 10 that neither apply nor print a fix. One that is missing here only costs the time of the plans. */
const OPTIONS_WITHOUT_FIXES = `
  color concurrency config debug env exit-on-fatal-error ext global ignore-path ignore-pattern max-warnings
  no-color no-config-lookup no-error-on-unmatched-pattern no-eslintrc no-ignore no-inline-config no-warn-ignored
  output-file parser parser-options pass-on-no-patterns pass-on-unpruned-suppressions plugin prune-suppressions quiet
  report-unused-disable-directives report-unused-disable-directives-severity report-unused-inline-configs
  resolve-plugins-relative-to rule rulesdir stdin stdin-filename`
  .trim()
  .split(/\s+/);

const LONG_NAMES = { c: '--config', f: '--format', o: '--output-file' };

/** ESLint also accepts `--f json` and `-c=my-rules.js`, which `parseArgs` would take for another option and for a group of letters. */
const spellOut = (arg: string): string =>
  arg.replace(/^--?([cfo])(?==|$)/, (_, letter: keyof typeof LONG_NAMES) => LONG_NAMES[letter]);

const readArguments = lazy(() =>
  parseArgs({ args: process.argv.slice(2).map(spellOut), options: OPTIONS, strict: false }),
);

export const readFlags = (): ReturnType<typeof readArguments>['values'] => readArguments().values;

/** True if the command line names this file or a folder above it. Null if only a glob may do so. */
export function isNamed(path: string): boolean | null {
  const { positionals } = readArguments();
  const targets = (positionals.length > 0 ? positionals : ['.']).map((each) => canonicalPath(resolve(each)));
  if (targets.some((target) => path === target || path.startsWith(target + sep))) return true;
  return positionals.some((each) => /[*?{]/.test(each)) ? null : false;
}

const isEveryOptionKnown = lazy(() =>
  Object.keys(readFlags()).every(
    (name) => Object.hasOwn(OPTIONS, name) || OPTIONS_WITHOUT_FIXES.includes(name),
  ),
);

/** False for an editor, a script that uses ESLint's API, and a worker thread of `--concurrency`, which does not get the flags. */
function isEslintProgram(): boolean {
  const program = attempt(() => realpathSync(process.argv[1] ?? ''));
  return (
    typeof program === 'string' &&
    program.endsWith(`${sep}bin${sep}eslint.js`) &&
    parseJsonObject(readText(join(program, '../../package.json')))?.name === 'eslint'
  );
}

/** True for a run of ESLint's own command line that changes no source file. */
export const onlyReports = lazy(() => isEslintProgram() && !readFlags().fix && !readFlags()['fix-dry-run']);

/** True for a run of ESLint's own command line that writes the last linted text of each file, once all are linted. */
export const writesFixes = lazy(
  () => isEslintProgram() && readFlags().fix === true && !readFlags()['fix-dry-run'],
);

/** Any other formatter may print a message's fix or suggestions. */
const FORMATS_WITHOUT_FIXES: readonly unknown[] = ['stylish', 'html'];

/** True if it is certain that no fix is applied or printed. With `--cache`, a later run may print these messages as JSON. */
export const ignoresFixes = (): boolean =>
  onlyReports() &&
  isEveryOptionKnown() &&
  !readFlags().cache &&
  FORMATS_WITHOUT_FIXES.includes(readFlags().format);
