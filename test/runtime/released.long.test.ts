/** The documented examples and the client contract of the previous release, read from git history, hold for today's runtime. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import * as lockproof from 'lockproof';
import * as events from 'lockproof/events';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import { readMarkdown } from '../support/markdown.ts';
import { projectForSuite } from '../support/project.ts';
import { ownRedis } from '../support/redis.ts';
import { listReleasedFiles, PREVIOUS_RELEASE, readReleasedFile } from '../support/released-runtime.ts';
import { root, type Block } from './pages/page.ts';
import { typeErrors } from './pages/types.ts';

const { redis, connect } = await ownRedis();

function readExamples(commit: string): Block[] {
  const pages = listReleasedFiles(commit, 'runtime/README.md', 'runtime/docs').filter(
    (file) => !file.includes('zh-CN'),
  );
  return pages.flatMap((file) =>
    readMarkdown(file, readReleasedFile(commit, file))
      .fences.filter(({ language }) => language === 'ts')
      .map(({ line, language, code }) => ({ name: `${commit}:${file}:${String(line)}`, language, code })),
  );
}

describe('examples', () => {
  const examples = readExamples(PREVIOUS_RELEASE);
  const errors = typeErrors(examples);

  test.each(examples)('$name compiles', (block) => {
    expect(errors.get(block)).toEqual([]);
  });

  const MODULES: Record<string, unknown> = {
    lockproof,
    'lockproof/events': events,
    'node:crypto': { randomUUID: () => crypto.randomUUID() },
    // Whatever address an example names, it gets this file's server.
    ioredis: { Redis: new Proxy(Object, { construct: () => connect() }) },
  };
  /** The others need a database, a server of their own or listeners of the whole process. */
  const needsOnlyRedis = ({ code }: Block): boolean =>
    !/\bpool\b/.test(code) &&
    ts.preProcessFile(code).importedFiles.every(({ fileName }) => fileName in MODULES);

  test.each(examples.filter(needsOnlyRedis))('$name runs', async ({ code }) => {
    await redis.flushall();
    const { outputText } = ts.transpileModule(code, {
      compilerOptions: { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.CommonJS },
    });
    const given = {
      redis,
      locks: lockproof.createLocks(redis, { ttlMs: 30_000, fence: true }),
      id: 1,
      work: () => Promise.resolve(),
      console: { log: String, warn: String, error: String },
      exports: {},
      require: (name: string) => MODULES[name],
    };
    const source = `({ ${Object.keys(given).join()} }) => (async () => { ${outputText}\n})()`;
    const run = runInThisContext(source) as (scope: typeof given) => Promise<void>;
    await expect(run(given)).resolves.toBeUndefined();
  });
});

/** Today's contract covers every topology. A released one runs on one server, with one client of each library. */
function narrow(source: string): string {
  const edits: [string, string][] = [
    ["'../support/", `'${join(root, 'test/support/')}`],
    ['Object.keys(startTopology)', "['one server']"],
    [
      'each.topology === name',
      'each.topology === name && !each.with && !/ [46]$|iovalkey/.test(each.library)',
    ],
  ];
  return edits.reduce(
    (text, [from, to]) => {
      if (!text.includes(from)) throw new Error(`the released contract has no ${from}`);
      return text.replaceAll(from, to);
    },
    source
      // An upgrade step: a release with `throws` rejects with the client's own error.
      .replace(
        'expect(release).rejects.toThrow(LockUnavailableError)',
        'expect(release).rejects.toThrow(Error)',
      ),
  );
}

const { folder } = projectForSuite({}, { inRepository: true });

describe('the client contract of the previous release', async () => {
  const file = join(folder, 'contract.ts');
  writeFileSync(file, narrow(readReleasedFile(PREVIOUS_RELEASE, 'test/runtime/contract.test.ts')));
  await import(file);
});
