/** Entry of the short-lived process that loads the workspace's ESLint with its configuration. */
import { dirname } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { ESLint } from 'eslint';
import { createEslint, messageOf, readLevels, type ConfigFile } from '../cli.ts';
import type { EslintAnswer, Question } from './levels.ts';

/** `isPathIgnored` is also true for a file that no entry matches. With this entry, only real `ignores` remain. */
const MATCH_ALL = { overrideConfig: { files: ['**/?*'] } };

let loading: Promise<{ eslint: ESLint; matchingAll: ESLint }> | undefined;

async function load({ path, kind }: ConfigFile): NonNullable<typeof loading> {
  const eslint = await createEslint(dirname(path), kind);
  if (!eslint) throw new Error('ESLint 8.57 or later is not installed');
  const matchingAll = kind === 'flat' ? await createEslint(dirname(path), kind, MATCH_ALL) : null;
  return { eslint, matchingAll: matchingAll ?? eslint };
}

async function levelsFor({ filename, config }: Question): Promise<EslintAnswer> {
  const { eslint, matchingAll } = await (loading ??= load(config));
  const levels = await readLevels(eslint, filename);
  if (!levels?.isLinted && (await matchingAll.isPathIgnored(filename))) return 'ignored';
  return levels && Object.keys(levels.rules).length > 0 ? levels : null;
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
    (error: unknown) => process.send?.({ error: messageOf(error) }),
  );
});
