import { expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { fixProject, manifest } from './fix-project.ts';

const LOCK = `import { Redis } from 'ioredis';
const redis = new Redis();
const lock = (id: string) => redis.set(\`lock:\${id}\`, '1', 'EX', 30, 'NX');
const unlock = (id: string) => redis.del(\`lock:\${id}\`);

export async function ship(id: string) {
  if (!(await lock(id))) return;
  try {
    await pack(id);
  } finally {
    await unlock(id);
  }
}
`;

const installing = (devDependencies: object, hasRuntime = true): Files => ({
  'package.json': manifest(hasRuntime, { devDependencies }),
});
const onNode = (node: string): Files => ({ 'package.json': manifest(false, { engines: { node } }) });
const inNext = (name: string, code = ''): Files => ({
  ...installing({ next: '^15' }, false),
  'orders.ts': "export { ship } from './lock';",
  [name]: `import { ship } from './orders';\nexport default () => ship('1');\n${code}`,
});

async function fixLock(files: Files): Promise<string | undefined> {
  return (await fixProject({ 'lock.ts': LOCK, ...files })).files['lock.ts'];
}

test.each<[string, Files]>([
  ['the runtime', {}],
  ['Node.js 20', onNode('>=20')],
  ['an edge route', inNext('route.ts', "export const runtime = 'edge';")],
  ['an edge function', inNext('api.ts', "export const config = {\n  runtime: 'edge',\n};")],
  ['middleware', inNext('middleware.ts')],
])('a project with %s gets the global crypto', async (_, files) => {
  const fixed = await fixLock(files);
  expect(fixed).toContain('const token = crypto.randomUUID();');
  expect(fixed).not.toContain('node:crypto');
});

test.each<[string, Files]>([
  ['Node.js 18', onNode('>=18')],
  ['no known version of Node.js', inNext('route.ts')],
  ['a stub of the global', { 'setup.test.ts': "vi.stubGlobal('crypto', { subtle: {} });" }],
  ['an assigned global', { 'setup.test.ts': '(globalThis as any).crypto = { subtle: {} };' }],
])('a project with %s gets the module', async (_, files) => {
  expect(await fixLock(files)).toContain("import { randomUUID } from 'node:crypto';");
});
