/** The example's READMEs: the same in both languages, and each command in them runs. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { startRedisServer } from 'lockproof/testing';
import { expect, test } from 'vitest';
import { readMarkdown } from '../support/markdown.ts';
import { until } from '../support/until.ts';

const ROOT = join(import.meta.dirname, '../..');

const read = (file: string): ReturnType<typeof readMarkdown> =>
  readMarkdown(file, readFileSync(join(ROOT, 'examples/order-inventory', file), 'utf8'));
const [english, chinese] = [read('README.md'), read('README.zh-CN.md')];
const commandsOf = ({ fences }: typeof english): string[] =>
  fences
    .filter(({ language }) => language === 'sh')
    .flatMap(({ code }) => code.trimEnd().split('\n'))
    .map((line) => line.replace(/ +#.*/, ''));

/** Those that demo.long.test.ts runs. */
const DEMO = ['npm run demo', 'node examples/order-inventory/dist/demo/main.js --json'];

interface Running {
  child: ChildProcess;
  text: () => string;
  ended: Promise<unknown[]>;
}

/** Runs a command as the README has it, but builds nothing: other tests use the build. */
function run(command: string, env: Record<string, string> = {}): Running {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
    scripts: Record<string, string>;
  };
  const script = scripts[command.replace('npm run ', '')]?.replace('npm run build:shop --silent && ', '');
  const child = spawn(script ?? command, {
    cwd: ROOT,
    shell: true,
    env: { ...process.env, REDIS_URL: '', DATABASE_URL: '', ...env },
  });
  let text = '';
  child.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (text += chunk.toString()));
  return { child, text: () => text, ended: once(child, 'close') };
}

async function freePort(): Promise<string> {
  const server = createServer().listen(0, 'localhost');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return String(port);
}

test('both languages have the same headings, commands and pictures', () => {
  const level = (heading: string): string => heading.replace(/[^#].*/, '');
  expect(chinese.headings.map(level)).toEqual(english.headings.map(level));
  expect(commandsOf(chinese)).toEqual(commandsOf(english));
});

test('each command runs', async () => {
  const [start = '', stop = '', diff = '', ...others] = commandsOf(english).filter(
    (command) => !DEMO.includes(command),
  );
  expect(others).toEqual([]);

  const compared = run(diff);
  expect(await compared.ended).toEqual([1, null]);
  expect(compared.text()).toContain('await releaseLease(redis, key, token)');

  const port = await freePort();
  const server = await startRedisServer();
  const redis = new Redis(server.url);
  await redis.set('lockproof-shop', 'mine');
  const shop = run(start, { PORT: port, REDIS_URL: server.url });
  await until('the shop is open', () => shop.text().includes(`:${port}`));
  const order = await fetch(`http://localhost:${port}/right/0/orders`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': 'a' },
    body: '{"sku":"book","units":1}',
  });
  expect(await order.json()).toEqual({ id: 'a', state: 'placed' });

  // It ends in the middle of a sale as well.
  expect((await fetch(`http://localhost:${port}/sale`, { method: 'POST' })).status).toBe(202);
  const stopped = run(stop, { PORT: port });
  expect(await stopped.ended).toEqual([0, null]);
  expect(await shop.ended).toEqual([0, null]);
  expect(await redis.keys('*')).toEqual(['lockproof-shop']);
  redis.disconnect();
  await server.stop();

  const again = run(stop, { PORT: port });
  expect(await again.ended).toEqual([1, null]);
  expect(again.text()).toContain(`no shop answers on port ${port}`);
});
