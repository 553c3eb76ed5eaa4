import { createProject } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { projectForTest } from '../../support/project.ts';
import { setUp } from '../../support/hosts/api.ts';
import { recordWork } from '../../support/work.ts';
import { manifest } from './fix-project.ts';

const HEAD = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

const section = (name: string, value: string): string => `
export async function ${name}(id) {
  if (!(await redis.set('${name}:lock:' + id, ${value}, 'EX', 30, 'NX'))) return;
  try {
    await work(id);
  } finally {
    await redis.del('${name}:lock:' + id);
  }
}
`;

/** Returns the fixed text, and how many versions of the file a fix was planned on. */
async function applyFixes(
  text: string,
  { isOneByOne = false } = {},
): Promise<{ text: string; versions: number }> {
  const { folder: root, at } = projectForTest({ 'package.json': manifest(true), 'run.js': text });
  const path = at('run.js');
  const project = createProject({ root });
  const summaries = new Set<object>();
  let current = text;
  for await (const { fix } of project.applyFixes([{ path, explicit: false }], {
    async choose(finding, summary) {
      summaries.add(summary);
      const planned = await project.planFix(finding);
      if (planned.kind !== 'safe') return null;
      // Fixes that make the same claim are not applied together.
      return isOneByOne ? { ...planned, footprint: { claims: ['file'], header: '' } } : planned;
    },
  })) {
    const [change] = fix.files;
    expect(change?.before).toBe(current);
    current = change?.after ?? current;
  }
  return { text: current, versions: summaries.size };
}

test('fixes independent locks from one analysis, with the result of fixing them one by one', async () => {
  const text = HEAD + ['pack', 'bill', 'ship'].map((name) => section(name, "'1'")).join('');
  const oneByOne = await applyFixes(text, { isOneByOne: true });
  expect(oneByOne.versions).toBe(3);
  expect(await applyFixes(text)).toEqual({ text: oneByOne.text, versions: 1 });
});

test('removes a constant that two fixes stop reading', async () => {
  const { text, versions } = await applyFixes(
    `${HEAD}const BUSY = '1';\n${section('pack', 'BUSY')}${section('bill', 'BUSY')}`,
  );
  expect(text).not.toContain('BUSY');
  expect(versions).toBe(2);
});

test('a fix that is taken back leaves the other safe fixes of its lock', async () => {
  const late = section('pack', "'1'").replace(
    /, 'EX', 30, 'NX'\)\)\) return;/,
    ", 'NX'))) return;\n  await redis.expire('pack:lock:' + id, 30);",
  );
  const { project, at, findings } = setUp({ 'package.json': manifest(false), 'run.js': HEAD + late });
  expect(await findings('run.js')).toContainEqual(expect.stringContaining('nonAtomicExpiry'));
  await project.applySafeFixes([{ path: at('run.js'), explicit: false }], {
    async choose(finding) {
      const fix = await project.planFix(finding);
      if (fix.kind !== 'safe' || finding.within === 'hold') return null;
      if (finding.messageId !== 'nonAtomicExpiry') return fix;
      // Stands for a fault that the verifier has missed.
      const added = section('hold', "'1'");
      return { ...fix, files: fix.files.map((file) => ({ ...file, after: file.after + added })) };
    },
  });
  expect(await findings('run.js')).toEqual([expect.stringContaining('nonAtomicExpiry')]);
});

test.each([
  { isApplied: false, analysed: ['run.js'] },
  { isApplied: true, analysed: ['run.js', 'user.js'] },
])('analyses the importers of a file only if it gets a fix: %j', async ({ isApplied, analysed }) => {
  const { project, at } = setUp({
    'package.json': manifest(true),
    'run.js': `${HEAD}export const BUSY = 'busy';\n${section('pack', "'1'")}`,
    'user.js': `${HEAD}import { BUSY } from './run.js';\n${section('bill', 'BUSY')}`,
  });
  const work = await recordWork(() =>
    project.applySafeFixes([{ path: at('run.js'), explicit: false }], {
      async choose(finding) {
        const fix = await project.planFix(finding);
        return isApplied && fix.kind === 'safe' ? fix : null;
      },
    }),
  );
  const paths = work.filter(({ runs }) => runs > 0).map(({ path }) => path);
  expect(new Set(paths)).toEqual(new Set(analysed.map((name) => at(name))));
});
