/** What ESLint's command line asks for. ESLint does not pass it to rules, so it is read from the process. */
import { realpathSync } from 'node:fs';
import { join, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { lazy } from '../support/once.js';
import { attempt } from '../workspace/errors.js';
import { readText } from '../workspace/files.js';
import { parseJsonObject } from '../workspace/json.js';

const OPTIONS = {
  cache: { type: 'boolean' },
  fix: { type: 'boolean' },
  'fix-dry-run': { type: 'boolean' },
  format: { type: 'string', short: 'f', default: 'stylish' },
  'suppressions-location': { type: 'string', default: 'eslint-suppressions.json' },
  'suppress-all': { type: 'boolean' },
  'suppress-rule': { type: 'string', multiple: true },
} as const;

export const readFlags = lazy(() => parseArgs({ options: OPTIONS, strict: false }).values);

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

/** Any other formatter may print a message's fix or suggestions. */
const FORMATS_WITHOUT_FIXES: readonly unknown[] = ['stylish', 'html'];

/** True if it is certain that no fix is applied or printed. With `--cache`, a later run may print these messages as JSON. */
export const ignoresFixes = (): boolean =>
  onlyReports() && !readFlags().cache && FORMATS_WITHOUT_FIXES.includes(readFlags().format);
