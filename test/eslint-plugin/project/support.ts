/** Temporary projects for the tests of the project model. */
import { relative } from 'node:path';
import {
  createProject,
  languageOfFile,
  type Location,
  type ProjectOptions,
} from 'eslint-plugin-lockproof/project';
import { projectForTest, type Contents } from '../../support/project.ts';

export const CLIENT = "import { Redis } from 'ioredis'; const redis = new Redis();\n";

/** Acquires on its line 3 and deletes without a comparison on its line 4. */
export const blindLock = (key = '`dock:lock:${id}`'): string => `export async function load(id, work) {
  const key = ${key}, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}
`;

export const WRONG = CLIENT + blindLock();

export const CORRECT = WRONG.replace(
  'await redis.del(key);',
  `if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token))) console.warn('lost', key);`,
);

export function setUp(files: Contents, options: Partial<ProjectOptions> = {}) {
  const { folder: root, at, write } = projectForTest(files);
  const project = createProject({ root, ...options });
  const summarize = (name: string) => project.summarize(at(name));
  return {
    root,
    project,
    at,
    write,
    summarize,
    place: ({ path, line }: Location) => `${relative(root, path)}:${line}`,
    findings: async (name: string) =>
      (await summarize(name)).findings.map(({ line, messageId }) => `${line} ${messageId}`),
    locks: async (names = Object.keys(files).filter((name) => languageOfFile(name))) =>
      project.locks(await Promise.all(names.map(summarize))),
  };
}

/** The first finding of a rule in a project of one file. */
export async function findingOf(rule: string, text: string) {
  const { findings } = await setUp({ 'stock.mjs': text }, { preset: 'all' }).summarize('stock.mjs');
  const finding = findings.find((each) => each.rule === `lockproof/${rule}`);
  if (!finding) throw new Error(`no finding of ${rule} among ${findings.map((each) => each.rule).join()}`);
  return finding;
}
