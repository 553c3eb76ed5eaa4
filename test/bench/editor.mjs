// How soon the editor shows a finding, beside a server that runs the project's ESLint with the same rules and parser. Set
// VSCODE_ESLINT_SERVER to the server script of the ESLint extension to measure that one as well.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { median } from '../../scripts/median.mjs';
import { startSession } from './editor/session.mjs';
import { withLocks, withoutLocks } from './editor/texts.mjs';
import { table } from './lib/table.mjs';

const ROUNDS = process.argv.includes('--quick') ? 3 : 7;
const KEYSTROKES = 60;
const WARM_UP = 20;

const root = join(import.meta.dirname, '../..');
const OURS = 'Lockproof';
const REFERENCE = 'plain ESLint server';
const REAL = 'ESLint extension';
const SERVERS = {
  [OURS]: join(root, 'extension/dist/server.js'),
  [REFERENCE]: join(import.meta.dirname, 'editor/eslint-server.mjs'),
  ...(process.env.VSCODE_ESLINT_SERVER && { [REAL]: process.env.VSCODE_ESLINT_SERVER }),
};

const CONFIG = `import parser from '@typescript-eslint/parser';
import lockproof from 'eslint-plugin-lockproof';
export default [{ files: ['**/*.ts'], languageOptions: { parser } }, lockproof.configs.recommended];
`;

function createProject() {
  const folder = mkdtempSync(join(realpathSync(tmpdir()), 'lockproof-bench-'));
  writeFileSync(join(folder, 'package.json'), '{ "name": "shop", "type": "module" }');
  writeFileSync(join(folder, 'eslint.config.js'), CONFIG);
  mkdirSync(join(folder, 'src'));
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'dir');
  return folder;
}

/** What the ESLint extension's client answers; ours gets no settings at all. */
const configure =
  (folder) =>
  ({ section }) =>
    section === ''
      ? {
          validate: 'on',
          packageManager: 'npm',
          useESLintClass: true,
          codeAction: { disableRuleComment: { enable: true }, showDocumentation: { enable: true } },
          codeActionOnSave: { mode: 'all' },
          bulkSuppression: { enable: false },
          onIgnoredFiles: 'off',
          rulesCustomizations: [],
          run: 'onType',
          problems: { shortenToSingleLine: false },
          nodePath: null,
          workspaceFolder: { name: 'shop', uri: pathToFileURL(folder).href },
        }
      : null;

async function timed(act) {
  const started = performance.now();
  const result = await act();
  return { ms: performance.now() - started, result };
}

/** One process: from its start to the first findings, then typing in the middle of the file. */
async function measure(server, folder, text) {
  let session;
  const first = await timed(async () => {
    session = await startSession(server, folder, configure(folder));
    return session.open('src/stock.ts', text);
  });
  const lines = text.split('\n');
  const line = lines.findIndex((each, i) => i > lines.length / 2 && each.startsWith('/** '));
  const keys = [];
  for (let i = 0; i < WARM_UP + KEYSTROKES; i++) {
    const { ms } = await timed(() => session.type('src/stock.ts', { line, character: 4 }, 'x'));
    if (i >= WARM_UP) keys.push(ms);
  }
  const memoryMb = session.memoryMb();
  await session.end();
  return { findings: first.result.length, firstMs: first.ms, keyMs: median(keys), memoryMb };
}

const folder = createProject();
const results = Object.fromEntries(Object.keys(SERVERS).map((name) => [name, []]));
const idle = [];
try {
  for (let round = 0; round < ROUNDS; round++) {
    for (const [name, server] of Object.entries(SERVERS)) {
      results[name].push(await measure(server, folder, withLocks));
    }
    idle.push(await measure(SERVERS[OURS], folder, withoutLocks));
  }
} finally {
  rmSync(folder, { recursive: true });
}

const middle = (rounds, field) => median(rounds.map((round) => round[field]));
const row = (name, rounds) => [
  name,
  String(middle(rounds, 'findings')),
  middle(rounds, 'firstMs').toFixed(0),
  middle(rounds, 'keyMs').toFixed(1),
  middle(rounds, 'memoryMb').toFixed(0),
];
console.log(`${withLocks.split('\n').length} lines of TypeScript, median of ${ROUNDS} rounds\n`);
console.log(
  table([
    ['', 'findings', 'start to first, ms', 'keystroke, ms', 'memory, MB'],
    ...Object.entries(results).map(([name, rounds]) => row(name, rounds)),
    row(`${OURS}, no lock in the file`, idle),
  ]),
);

/** Our figure over that of another server in the same round. */
const ratio = (other, field) =>
  median(results[OURS].map((ours, i) => ours[field] / results[other][i][field]));
const others = Object.keys(SERVERS).filter((name) => name !== OURS);
const figures = [
  ...others.flatMap((name) => [
    [`first finding, as a part of ${name}`, ratio(name, 'firstMs'), 1 / 1.5],
    [`keystroke, as a part of ${name}`, ratio(name, 'keyMs'), 1],
  ]),
  ['keystroke in a file without locks, ms', middle(idle, 'keyMs'), 2],
  ['memory, MB', middle(results[OURS], 'memoryMb'), 250],
  ['memory without locks, MB', middle(idle, 'memoryMb'), 70],
];
console.log();
for (const [name, value, limit] of figures) {
  const missed = value > limit;
  console.log(`${missed ? 'MISSED' : 'met   '}  ${name}: ${value.toFixed(2)}, at most ${limit.toFixed(2)}`);
  if (missed) process.exitCode = 1;
}

console.log('\nA project with imports');
const typing = join(import.meta.dirname, 'editor-typing.ts');
if (spawnSync(process.execPath, [typing], { stdio: 'inherit' }).status !== 0) process.exitCode = 1;
