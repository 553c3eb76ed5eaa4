/** A lock gets the same fix beside other locks as it gets alone, however its handler is registered. `npm run test:deep` runs all combinations. */
import { expect, test } from 'vitest';
import { isInShare } from '../../../support/share.ts';
import { fixProject, manifest } from '../../fixes/fix-project.ts';
import { HOSTS } from './hosts.ts';

const HEAD = `import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import { db } from '@acme/db';

const redis = new Redis();
`;

const section = (name: string, acquire: string, release: string): string => `  const key = 'lock:${name}';
  ${acquire}
  try {
    await db.save('${name}', input);
  } finally {
    ${release}
  }
`;

const BUGS: Readonly<Record<string, (name: string) => string>> = {
  'GET, then DEL': (name) =>
    section(
      name,
      "const token = randomUUID();\n  if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return;",
      'if ((await redis.get(key)) === token) await redis.del(key);',
    ),
  'a fixed value': (name) =>
    section(name, "if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return;", 'await redis.del(key);'),
};

const SETTINGS = [
  { title: 'with the runtime', hasRuntime: true, singleFile: false },
  { title: 'without the runtime', hasRuntime: false, singleFile: false },
  { title: 'on save, with the runtime', hasRuntime: true, singleFile: true },
  { title: 'on save, without the runtime', hasRuntime: false, singleFile: true },
];

for (const [hostName, host] of Object.entries(HOSTS))
  for (const [bugName, bug] of Object.entries(BUGS))
    for (const { title, hasRuntime, singleFile } of SETTINGS) {
      const name = `${hostName}: ${bugName}, ${title}`;
      if (!isInShare(0.1, name)) continue;
      test(name, async () => {
        for (const names of [['prices'], ['prices', 'labels', 'stock']]) {
          const text = HEAD + host(names.map((one) => ({ name: one, body: bug(one) })));
          const files = { 'package.json': manifest(hasRuntime), 'main.js': text };
          const { left, locks } = await fixProject(files, { singleFile });
          const reasons = left.map(({ fix }) => (fix.kind === 'declined' ? fix.message : fix.changes));
          expect(reasons, text).toEqual([]);
          expect(locks.map(({ verdict }) => verdict)).toEqual(names.map(() => 'pass'));
        }
      });
    }

test('more handlers than the verifier compares paths are all fixed', async () => {
  const body = (
    name: string,
  ): string => `  if (!(await redis.set('lock:${name}', '1', 'EX', 30, 'NX'))) return;
  try {
    await db.save('${name}', input);
  } finally {
    await redis.del('lock:${name}');
  }
`;
  const handlers = Array.from('abcdefgh', (name) => ({ name, body: body(name) }));
  for (const host of [HOSTS['Express routes'], HOSTS['Bull jobs in a set-up function']]) {
    const { left, locks } = await fixProject({ 'main.js': HEAD + (host?.(handlers) ?? '') });
    expect(left).toEqual([]);
    expect(locks.map(({ verdict }) => verdict)).toEqual(handlers.map(() => 'pass'));
  }
});
