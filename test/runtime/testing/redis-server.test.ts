import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { startRedisServer } from '../../../runtime/src/testing/redis-server.ts';
import { projectForTest } from '../../support/project.ts';

/** On its first run, this lets a rival server take the port, and starts only after the rival has answered and been asked again. */
const LOSES_ITS_PORT = `#!/bin/sh
cd "$(dirname "$0")"
if [ ! -e rival.pid ]; then
  redis-server --port "$2" --bind 127.0.0.1 --save '' --loglevel verbose >rival.log 2>&1 &
  echo $! >rival.pid
  until [ "$(grep -sc Accepted rival.log)" -ge 2 ] 2>/dev/null; do sleep 0.05; done
fi
exec redis-server "$@"
`;

test('a server that has taken the free port first is not mistaken for the new one', async () => {
  const { folder } = projectForTest();
  const binary = join(folder, 'server.sh');
  writeFileSync(binary, LOSES_ITS_PORT, { mode: 0o755 });
  const server = await startRedisServer({ binary });
  const redis = new Redis(server.url);
  onTestFinished(async () => {
    redis.disconnect();
    process.kill(Number(readFileSync(join(folder, 'rival.pid'), 'utf8')));
    await server.stop();
  });
  expect(await redis.info('server')).toContain(`process_id:${server.pid}\r`);
});
