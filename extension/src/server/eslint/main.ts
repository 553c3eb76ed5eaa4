/** Entry of the short-lived process that loads the workspace's ESLint with its configuration. */
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import type { ESLint } from 'eslint';
import type { EslintAnswer, EslintLevels, Question } from './levels.js';

/** The API of ESLint 8.57 and later. */
interface InstalledEslint {
  loadESLint: (options: { useFlatConfig: boolean }) => Promise<typeof ESLint>;
}

interface Config {
  readonly rules?: Readonly<Record<string, unknown>>;
  readonly settings?: Readonly<Record<string, unknown>>;
}

/** `isPathIgnored` is also true for a file that no entry matches. With this entry, only real `ignores` remain. */
const MATCH_ALL = { overrideConfig: { files: ['**/?*'] } };

let loading: Promise<{ eslint: ESLint; matchingAll: ESLint }> | undefined;

async function load({ filename, flat }: Question): NonNullable<typeof loading> {
  const { loadESLint } = createRequire(filename)('eslint') as InstalledEslint;
  const Loaded = await loadESLint({ useFlatConfig: flat });
  const eslint = new Loaded();
  return { eslint, matchingAll: flat ? new Loaded(MATCH_ALL) : eslint };
}

async function levelsFor(question: Question): Promise<EslintAnswer> {
  const { eslint, matchingAll } = await (loading ??= load(question));
  const { filename } = question;
  const isLinted = !(await eslint.isPathIgnored(filename));
  if (!isLinted && (await matchingAll.isPathIgnored(filename))) return 'ignored';
  const config = (await eslint.calculateConfigForFile(isLinted ? filename : `${filename}.js`)) as
    Config | undefined;
  const rules = Object.entries(config?.rules ?? {}).filter(([rule]) => rule.startsWith('lockproof/'));
  if (rules.length === 0) return null;
  const settings = (config?.settings?.lockproof ?? {}) as EslintLevels['settings'];
  return { rules: Object.fromEntries(rules), settings, isLinted };
}

// Exit with the server. A configuration may block this thread for ever, so a second thread watches the parent too.
process.on('disconnect', () => process.exit());
const PARENT_WATCHDOG = `
  const parent = process.ppid;
  setInterval(() => process.ppid === parent || process.kill(process.pid, 'SIGKILL'), 500);`;
new Worker(PARENT_WATCHDOG, { eval: true }).unref();
process.on('message', (question: Question) => {
  levelsFor(question).then(
    (levels) => process.send?.({ levels }),
    (error: unknown) => process.send?.({ error: error instanceof Error ? error.message : String(error) }),
  );
});
