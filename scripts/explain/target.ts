/** Opens the place that a contributor names. The plugin's modules are loaded unbundled, so that a stack names their functions and files. */
import { dirname, resolve } from 'node:path';
import { Session } from '../../eslint-plugin/src/api/session.ts';
import { summarizeFile } from '../../eslint-plugin/src/api/summarize.ts';
import type { FileSummary } from '../../eslint-plugin/src/project/records/index.ts';
import { canonicalPath } from '../../eslint-plugin/src/workspace/canonical-path.ts';

export interface Target {
  readonly session: Session;
  readonly summary: FileSummary;
  readonly path: string;
  readonly line: number;
}

export function fail(message: string): never {
  console.error(message);
  process.exit(2);
}

export async function openTarget(script: string): Promise<Target> {
  const place = process.argv.slice(2).find((argument) => !argument.startsWith('--'));
  const [, file, line] = /^(.+?):(\d+)(?::\d+)?$/.exec(place ?? '') ?? [];
  if (!file) fail(`Name a line: npm run ${script} -- FILE:LINE`);
  const path = canonicalPath(resolve(process.env.INIT_CWD ?? '', file));
  const session = new Session({ root: dirname(path), preset: 'strict', language: 'en' });
  const summary = await session.run(path, {}, () => summarizeFile(session.requestFor(path, true)));
  if (summary.outcome.status === 'failed') fail(`${file}: ${summary.outcome.message}`);
  return { session, summary, path, line: Number(line) };
}
