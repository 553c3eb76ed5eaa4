/** The Next.js example in a real Next.js, which takes 350 MB: built and served with the packed runtime. */
import { spawn, type ChildProcess } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSurroundings, type Surroundings } from '../examples/frameworks/surroundings.ts';
import { projectForSuite, root } from '../support/project.ts';
import { until } from '../support/until.ts';
import { install, pack, run, writeProject } from './support.ts';

const LAYOUT = 'export default ({ children }) => <html><body>{children}</body></html>;\n';

const { folder } = projectForSuite();
let around: Surroundings;
let server: ChildProcess | undefined;

beforeAll(async () => {
  around = await startSurroundings(['apple']);
});
afterAll(async () => {
  server?.kill('SIGKILL');
  await around.stop();
});

test('Next.js builds the route and serves it', async () => {
  // As create-next-app makes it.
  const tsconfig = JSON.stringify({ compilerOptions: { strict: true } });
  writeProject(folder, 'module', { 'app/layout.jsx': LAYOUT, 'tsconfig.json': tsconfig });
  cpSync(join(root, 'examples/nextjs/app'), join(folder, 'app'), { recursive: true });
  const types = ['typescript@5', '@types/node', '@types/pg', '@types/react'];
  const tarball = await pack('runtime', folder);
  await install(folder, ['next@16', 'react', 'react-dom', 'ioredis', 'pg', tarball, ...types]);

  const next = join(folder, 'node_modules/next/dist/bin/next');
  // Vitest says NODE_ENV=test.
  const env = { ...process.env, ...around.environment, NODE_ENV: undefined, NEXT_TELEMETRY_DISABLED: '1' };
  const options = { cwd: folder, env };
  await run(process.execPath, [next, 'build'], options);
  server = spawn(process.execPath, [next, 'start', '--port', '0'], options);
  let said = '';
  server.stdout?.on('data', (chunk: Buffer) => (said += chunk.toString()));
  const addressIn = (text: string): string | undefined => /http:\/\/localhost:\d+/.exec(text)?.[0];
  await until('the server tells its address', () => addressIn(said) !== undefined, 60_000);

  const response = await fetch(`${addressIn(said) ?? ''}/api/stock/apple`, { method: 'POST' });
  expect(await response.json()).toEqual({ sku: 'apple', units: 7 });
  expect(await around.unitsOf('apple')).toBe(7);
});
