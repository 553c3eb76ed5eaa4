/**
 * `node test/bench/editor-workspace.ts FOLDER FILE…`: scans a TypeScript project, then types in each file. Reports the server's CPU
 * time per keystroke, for the refresh after typing and for a key in lock code, and its peak memory. Run it with the Node that VS Code
 * ships. Linux only.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { median } from '../../scripts/median.mjs';
import { isInstalled } from '../../extension/src/protocol/languages.ts';
import { ScanRequest, ScanUpdateNotification } from '../../extension/src/protocol/messages.ts';
import { LanguageServer } from '../extension/support/language-server.ts';
import { cpuMsOf, parseMsOf, peakMemoryMbOf, untilIdle } from './editor/cpu.ts';

const WARM_UP = 9;
const LOCK_KEYS = 5;
const ROUNDS = 7;
/** Slow typing: each key is answered on its own. */
const KEY_INTERVAL_MS = 700;
/** Longer than any pause of the server. */
const QUIET_MS = 4_000;
const MAX_RATIO = 4;
/** For a short file, whose parse takes next to nothing. */
const MAX_SHORT_FILE_MS = 300;
const MAX_MEMORY_MB = 400;

const [given = '.', ...names] = process.argv.slice(2);
const folder = resolve(given);
const uris = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .map((name) => join(folder, name))
  .filter((path) => path.endsWith('.ts') && !isInstalled(path))
  .map((path) => pathToFileURL(path).href);

const server = await LanguageServer.start(folder, { isExtension: true });
const pid = server.process.pid ?? 0;
server.connection.onNotification(ScanUpdateNotification, () => undefined);

async function measureCpuMs(act: () => Promise<unknown>): Promise<number> {
  const before = cpuMsOf(pid);
  await act();
  return cpuMsOf(pid) - before;
}

async function typeIn(name: string) {
  const text = readFileSync(join(folder, name), 'utf8');
  const parse = parseMsOf(join(folder, name), WARM_UP, ROUNDS);
  const document = await server.open(folder, name, 'typescript', text);
  await untilIdle(pid, QUIET_MS);
  async function type(variable: string, count: number): Promise<number[]> {
    const keys: number[] = [];
    for (let key = 1; key <= count; key++) {
      // The first `try` block of the file stands for any method.
      await document.change(text.replace('try {', `try { const ${variable}${'x'.repeat(key)} = 1;`));
      keys.push(await measureCpuMs(() => document.diagnostics().then(() => delay(KEY_INTERVAL_MS))));
    }
    return keys;
  }
  const key = median((await type('typed', WARM_UP + ROUNDS)).slice(WARM_UP));
  const refresh = await measureCpuMs(() => untilIdle(pid, QUIET_MS));
  // A long file is analysed during typing only if the edited line looks like lock code.
  const lockKey = median(await type('lockKey', LOCK_KEYS));
  await document.close();
  const withRatio = (ms: number): string => `${ms.toFixed(0)} ms, ${(ms / parse).toFixed(1)}×`;
  if (key > Math.max(MAX_RATIO * parse, MAX_SHORT_FILE_MS)) process.exitCode = 1;
  return {
    file: name,
    lines: text.split('\n').length,
    key: withRatio(key),
    'key in lock code': withRatio(lockKey),
    'after typing': `${refresh.toFixed(0)} ms`,
    'peak MB': Math.round(peakMemoryMbOf(pid)),
  };
}

const scan = await measureCpuMs(() => server.connection.sendRequest(ScanRequest, { uris }));
console.log(
  `Node ${process.version}: ${uris.length} files scanned in ${scan.toFixed(0)} ms, ${peakMemoryMbOf(pid).toFixed(0)} MB`,
);
const rows = [];
for (const name of names) rows.push(await typeIn(name));
console.table(rows);
if (peakMemoryMbOf(pid) > MAX_MEMORY_MB) process.exitCode = 1;
await server.stop();
console.log(
  `${process.exitCode ? 'MISSED' : 'met'}: at most ${MAX_RATIO}× the parse or ${MAX_SHORT_FILE_MS} ms, and ${MAX_MEMORY_MB} MB`,
);
