/**
 * Regression tests for failures that were reported against other linters' servers. Each link is one such report.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import {
  DidChangeWatchedFilesNotification,
  type CodeAction,
  type Diagnostic,
} from 'vscode-languageserver/node';
import { TrustedNotification } from '../../../extension/src/protocol/messages.ts';
import type { Project } from '../../support/project.ts';
import { until } from '../../support/until.ts';
import { WRONG } from '../../support/wrong-go.ts';
import { BUNDLE, LanguageServer } from '../support/language-server.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { createProject, repairedLock, wrongLock } from '../support/project.ts';

const TOKEN = 'lockproof/require-unique-token';
const RELEASE = 'lockproof/no-blind-release';
const ACQUIRE = "redis.set(key, 'locked', 'PX', 8000, 'NX')";
const codes = (diagnostics: readonly Diagnostic[]) => diagnostics.map(({ code }) => code);

let project: Project;

beforeEach(() => {
  project = createProject();
});
afterEach(() => {
  project.remove();
});

async function start(
  folders: string | string[] = project.folder,
  options?: Parameters<typeof LanguageServer.start>[1],
): Promise<LanguageServer> {
  const server = await LanguageServer.start(folders, options);
  onTestFinished(async () => {
    if (server.process.exitCode === null && server.process.signalCode === null) await server.stop();
  });
  return server;
}

const openLock = (server: LanguageServer, name = 'stock.ts', folder = project.folder) =>
  server.open(folder, name, 'typescript', wrongLock);

// https://github.com/microsoft/vscode-eslint/issues/1390
it('answers for a text without locks before it loads the TypeScript parser', async () => {
  project.write('server/package.json', '{}');
  for (const name of ['server.js', 'analysis.js', 'vendor.js', 'yaml.js'])
    cpSync(join(dirname(BUNDLE), name), join(project.folder, 'server', name));
  const server = await start(project.folder, { bundle: join(project.folder, 'server/server.js') });
  const document = await server.open(project.folder, 'sum.ts', 'typescript', 'export const two = 1 + 1;\n');
  await document.diagnostics();
  expect(server.statusOf(document)?.state).toBe('clean');
  const lock = await openLock(server);
  await lock.diagnostics();
  expect(server.statusOf(lock)?.reason).toContain('typescript.js');
});

// https://github.com/microsoft/vscode-eslint/issues/1033
it('merges the pulls of a burst of keystrokes', async () => {
  const server = await start();
  const document = await openLock(server);
  const asked = [];
  for (let i = 0; i < 50; i++) {
    await document.change(`${wrongLock}// ${'x'.repeat(i)}`);
    asked.push(document.report());
  }
  for (const report of await Promise.all(asked)) expect(report).toMatchObject({ kind: 'full' });
  expect(server.statuses.length).toBeLessThan(25);
});

// https://github.com/microsoft/vscode-eslint/issues/458
it('quarantines a text that crashed the analysis twice, and still checks other files', async () => {
  const server = await start(project.folder, { nodeArguments: ['--max-old-space-size=100'] });
  const other = await openLock(server);
  expect(codes(await other.diagnostics())).toEqual([TOKEN, RELEASE]);
  // Its syntax tree exceeds the heap limit.
  const poison = `${wrongLock}export const all = [${'[],'.repeat(160_000)}];`;
  const document = await server.open(project.folder, 'poison.ts', 'typescript', poison);
  expect(await document.diagnostics()).toEqual([]);
  expect(server.statuses.at(-1)).toMatchObject({ uri: document.uri, state: 'quarantined' });
  expect(server.log.filter((line) => line.includes('ended on'))).toHaveLength(2);
  await other.change(`${wrongLock}\n`);
  expect(codes(await other.diagnostics())).toEqual([TOKEN, RELEASE]);
  await document.change(wrongLock);
  expect(codes(await document.diagnostics())).toEqual([TOKEN, RELEASE]);
});

// https://github.com/voidzero-dev/vite-plus/pull/2245
it.each([
  ['ends its process', 'process.exit(3);'],
  ['never ends', 'setInterval(() => {}, 1000);\nawait new Promise(() => {});'],
  ['throws', "throw new Error('no config today');"],
])('survives an ESLint configuration that %s', async (_, code) => {
  installEslint();
  project.write('eslint.config.js', `// lockproof\n${code}\n`);
  const server = await start(project.folder, { trusted: true });
  expect(codes(await (await openLock(server)).diagnostics())).toEqual([TOKEN, RELEASE]);
  await until('the log says why', () => server.log.some((line) => line.includes('gave no levels')));
});

// https://github.com/biomejs/biome-vscode/issues/743
it.each([
  ['waits for ever', 'setInterval(() => {}, 1000);\nawait new Promise(() => {});'],
  ['blocks its thread', 'for (;;);'],
])('exits when its editor is killed, and kills an ESLint configuration that %s', async (_, code) => {
  installEslint();
  project.write('eslint.config.js', `// lockproof\n${code}\n`);
  const editor = spawn(process.execPath, ['--eval', 'setInterval(() => {}, 1000)'], { stdio: 'ignore' });
  const server = await start(project.folder, { trusted: true, editor: editor.pid ?? 0 });
  void openLock(server);
  const exited = once(server.process, 'exit');
  let children: string[] = [];
  await until('the server asks ESLint', () => (children = childrenOf(server.process.pid)).length > 0);
  editor.kill('SIGKILL');
  await exited;
  await until('its child has ended, too', () => children.every((pid) => !isRunning(pid)));
});

const ps = (...args: string[]) => spawnSync('ps', args, { encoding: 'utf8' }).stdout.trim();
const childrenOf = (pid: number | undefined) =>
  ps('-A', '-o', 'pid=,ppid=')
    .split('\n')
    .flatMap((line) => {
      const [child = '', parent] = line.trim().split(/\s+/);
      return parent === String(pid) ? [child] : [];
    });
const isRunning = (pid: string) => /^[^Z]/.test(ps('-o', 'stat=', '-p', pid));

// https://github.com/astral-sh/ruff-vscode/issues/742
it('pushes nothing to an editor that pulls', async () => {
  const server = await start();
  const document = await openLock(server);
  expect(await document.diagnostics()).toHaveLength(2);
  expect(server.published.size).toBe(0);
});

// https://github.com/microsoft/vscode-eslint/issues/2035
it('reloads a changed ESLint configuration without a restart', async () => {
  installEslint();
  project.write('eslint.config.js', eslintConfig({ [TOKEN]: 'off', [RELEASE]: 'warn' }));
  const server = await start(project.folder, { trusted: true });
  const document = await openLock(server);
  const levels = async () =>
    (await document.diagnostics()).map(({ code, severity }) => `${code ?? ''} ${severity ?? ''}`).join();
  await until('ESLint has said its levels', async () => (await levels()) === `${RELEASE} 2`);

  project.write('eslint.config.js', eslintConfig({ [TOKEN]: 'error' }));
  const uri = pathToFileURL(join(project.folder, 'eslint.config.js')).href;
  await server.refreshedBy(() =>
    server.connection.sendNotification(DidChangeWatchedFilesNotification.type, {
      changes: [{ uri, type: 2 }],
    }),
  );
  await until('it has said the new ones', async () => (await levels()) === `${TOKEN} 1`);

  // Half a configuration, during typing: the levels stay as they were.
  project.write('eslint.config.js', '// lockproof\nexport default [');
  await server.refreshedBy(() =>
    server.connection.sendNotification(DidChangeWatchedFilesNotification.type, {
      changes: [{ uri, type: 2 }],
    }),
  );
  expect(await levels()).toBe(`${TOKEN} 1`);
  await until('the log says why', () => server.log.some((line) => line.includes('gave no levels')));
  expect(await levels()).toBe(`${TOKEN} 1`);
});

it('obeys the ignores and the settings of ESLint', async () => {
  installEslint();
  const config = eslintConfig({ [TOKEN]: 'error' });
  project.write(
    'eslint.config.js',
    config.replace(
      'export default [',
      "export default [{ ignores: ['old.ts'] }, { settings: { lockproof: { fixes: 'suggest-only' } } },",
    ),
  );
  const server = await start(project.folder, { trusted: true });
  const ignored = await openLock(server, 'old.ts');
  await until('ESLint has said so', async () => (await ignored.diagnostics()).length === 0);
  const document = await openLock(server);
  expect(codes(await document.diagnostics())).toEqual([TOKEN]);
  expect(await document.fixAll()).toEqual([]);
});

it.each([
  [
    'uses Lockproof',
    "import lockproof from 'eslint-plugin-lockproof';\nexport default [lockproof.configs.recommended];",
  ],
  ['never names it', 'export default [{}];'],
])('checks the files that ESLint does not lint, if its configuration %s', async (_, config) => {
  installEslint();
  project.write('eslint.config.js', config.replace('[', "[{ ignores: ['old/'] }, "));
  const server = await start(project.folder, { trusted: true });
  const ignored = await server.open(project.folder, 'old/order.go', 'go', WRONG);
  await until('ESLint has answered', async () => (await ignored.diagnostics()).length === 0);
  const go = await server.open(project.folder, 'order.go', 'go', WRONG);
  expect(codes(await go.diagnostics())).toEqual([TOKEN, RELEASE, 'lockproof/require-release']);
  expect(codes(await (await openLock(server)).diagnostics())).toEqual([TOKEN, RELEASE]);
});

function installEslint(): void {
  for (const name of ['eslint', 'eslint-plugin-lockproof', '@typescript-eslint']) {
    symlinkSync(resolve('node_modules', name), join(project.folder, 'node_modules', name), 'dir');
  }
}

const eslintConfig = (rules: Record<string, string>) => `import parser from '@typescript-eslint/parser';
import lockproof from 'eslint-plugin-lockproof';
export default [{ files: ['**/*.ts'], plugins: { lockproof }, languageOptions: { parser }, rules: ${JSON.stringify(rules)} }];
`;

// https://github.com/microsoft/vscode-eslint/issues/1930
it('says nothing of a document that was closed', async () => {
  const server = await start();
  const document = await openLock(server);
  expect(await document.diagnostics()).toHaveLength(2);
  await document.close();
  expect(await document.diagnostics()).toEqual([]);
});

it('reports no failure for an unsaved document that is closed during its analysis', async () => {
  const server = await start();
  const document = await openLock(server, 'unsaved.ts');
  await Promise.all([document.diagnostics(), document.close()]);
  await (await openLock(server)).diagnostics();
  expect(server.statusOf(document)?.state).not.toBe('failed');
  expect(server.log).toEqual([]);
});

// https://github.com/microsoft/vscode/issues/280515
it('requests a pull after the typing has stopped', async () => {
  const server = await start();
  const document = await openLock(server);
  await document.diagnostics();
  await server.refreshedBy(() => document.change(`\n${wrongLock}`));
  const { refreshes } = server;
  server.settings = { run: 'onSave' };
  await server.configure({ run: 'onSave' });
  await document.change(wrongLock);
  await new Promise((done) => setTimeout(done, 1_500));
  expect(server.refreshes).toBe(refreshes + 1); // the one for the new settings
});

// https://github.com/microsoft/vscode-eslint/issues/1344
it('never makes a save wait for long, and says once that it ran out of time', async () => {
  const server = await start();
  const document = await openLock(server, 'long.ts');
  await document.change(`${wrongLock}${'export const a = [1, 2, 3].map((b) => b + 1);\n'.repeat(10_000)}`);
  expect(await fixAll(document)).toEqual([]);
  await document.change(`${document.text}export {};`);
  expect(await fixAll(document)).toEqual([]);
  expect(server.messages).toEqual([expect.stringContaining('long.ts is saved without fixes')]);
});

const fixAll = (document: OpenDocument, only = 'source.fixAll.lockproof') =>
  document.codeActions(document.rangeOf(''), [only]);

/** Fix on save can time out on a busy machine, so this retries. */
async function saveUntilFixed(document: OpenDocument) {
  const actions: CodeAction[] = [];
  await until('the save repairs', async () => actions.push(...(await fixAll(document))) > 0);
  const [action] = actions;
  if (!action) throw new Error('there is no action');
  return action;
}

// https://github.com/microsoft/vscode-eslint/issues/841
it('repairs a file in one save, and changes no line that was right', async () => {
  const server = await start();
  const document = await openLock(server);
  await document.diagnostics();
  expect(await fixAll(document, 'source.fixAll')).toEqual([]);
  expect(await fixAll(document, 'source.fixAll.eslint')).toEqual([]);
  await document.apply(await saveUntilFixed(document));
  expect(document.text).toBe(repairedLock);
  expect(await fixAll(document)).toEqual([]);
});

it('applies no unsafe fix on save', async () => {
  const text = repairedLock.replace(/if .* return false;/, '');
  const document = await (await start()).open(project.folder, 'stock.ts', 'typescript', text);
  const [finding] = await document.diagnostics();
  expect(finding && (await document.codeActions(finding.range))[0]).toMatchObject({ isPreferred: false });
  expect(await document.fixAll()).toEqual([]);
});

// https://github.com/microsoft/vscode-eslint/issues/1737
it('uses the dependencies of each package in a monorepo', async () => {
  project.write('packages/shop/package.json', project.read('package.json'));
  project.write('packages/web/package.json', '{ "name": "web", "type": "module" }');
  const server = await start();
  const fixOf = async (name: string) => {
    const document = await openLock(server, name);
    const [action] = await document.codeActions(document.rangeOf('redis.del(key)'));
    // The fix also edits the other files that take this key.
    const edits = action?.edit?.documentChanges?.map((change) => JSON.stringify(change));
    return edits?.find((edit) => edit.includes(name));
  };
  expect(await fixOf('packages/shop/src/stock.ts')).toContain("from 'lockproof'");
  const withoutRuntime = await fixOf('packages/web/src/stock.ts');
  expect(withoutRuntime).toContain('redis.eval(');
  expect(withoutRuntime).not.toContain("from 'lockproof'");
});

// https://github.com/microsoft/vscode-eslint/issues/1215
it('works without node_modules, as under Yarn Plug’n’Play', async () => {
  const server = await start('/elsewhere');
  expect(codes(await (await openLock(server, 'stock.ts', '/elsewhere')).diagnostics())).toEqual([
    TOKEN,
    RELEASE,
  ]);
});

// https://github.com/astral-sh/ruff-vscode/issues/886
it('takes the settings of the innermost folder, also of folders within folders', async () => {
  const api = join(project.folder, 'api');
  const off = (folder: string | undefined) => ({ enable: folder !== pathToFileURL(api).href });
  const server = await start([api, project.folder], { settings: off });
  const inner = await openLock(server, 'api/stock.ts');
  expect(await inner.diagnostics()).toEqual([]);
  expect(server.statuses.at(-1)).toMatchObject({
    state: 'skipped',
    reason: 'Lockproof is switched off here.',
  });
  expect(await (await openLock(server, 'api-old/stock.ts')).diagnostics()).toHaveLength(2);
});

// https://github.com/microsoft/vscode-eslint/issues/1596
it('finds no `node` on the path, and needs none', async () => {
  installEslint();
  project.write('eslint.config.js', eslintConfig({ [TOKEN]: 'error' }));
  const server = await start(project.folder, { trusted: true, env: { PATH: '' } });
  const document = await openLock(server);
  await until('ESLint has said its levels', async () => (await document.diagnostics()).length === 1);
});

// https://github.com/microsoft/vscode-eslint/issues/1245
it('finds and fixes locks in an untrusted workspace, without running its code', async () => {
  installEslint();
  const evidence = join(project.folder, 'was-run');
  project.write(
    'eslint.config.js',
    `// lockproof\nimport fs from 'node:fs';\nfs.writeFileSync('${evidence}', '');\nexport default [];\n`,
  );
  const server = await start(project.folder, { trusted: false });
  const document = await openLock(server);
  expect(codes(await document.diagnostics())).toEqual([TOKEN, RELEASE]);
  expect((await document.codeActions(document.rangeOf('redis.del(key)')))[0]?.isPreferred).toBe(true);
  expect(existsSync(evidence)).toBe(false);
  await server.refreshedBy(() => server.connection.sendNotification(TrustedNotification));
  await document.diagnostics();
  await until('its configuration is asked', () => existsSync(evidence));
});

// https://github.com/astral-sh/ruff-vscode/issues/127
it('has no command that the extension would register twice', async () => {
  const server = await start(project.folder, { isExtension: true });
  expect(server.initialized.capabilities).not.toHaveProperty('executeCommandProvider');
});

// https://github.com/denoland/vscode_deno/issues/689
it('keeps its findings while a text does not parse, at their places', async () => {
  const server = await start();
  const document = await openLock(server);
  await document.diagnostics();
  await document.change(`const half = (\n${wrongLock}`);
  const kept = await document.diagnostics();
  expect(kept.map(({ range }) => document.textAt(range))).toEqual([ACQUIRE, 'redis.del(key)']);
  expect(server.statusOf(document)?.state).toBe('skipped');
  await document.change(`const half = (1 +\n${wrongLock}`);
  expect(codes(await document.diagnostics())).toEqual([TOKEN, RELEASE]);
  await document.change(wrongLock);
  expect(codes(await document.diagnostics())).toEqual([TOKEN, RELEASE]);
});

// https://github.com/denoland/vscode_deno/issues/39
it('requests only its own settings', async () => {
  const server = await start();
  await (await openLock(server)).diagnostics();
  expect([...server.sections]).toEqual(['lockproof']);
});

// https://github.com/redhat-developer/vscode-yaml/issues/930
it('skips a file that is too large, and says so', async () => {
  const server = await start();
  const text = `${'export {}; // some line of code\n'.repeat(50_000)}${wrongLock}`;
  const document = await server.open(project.folder, 'large.ts', 'typescript', text);
  expect(await document.diagnostics()).toEqual([]);
  expect(server.statuses).toMatchObject([{ state: 'skipped', reason: 'Larger than 512 KB.' }]);
  await document.change(wrongLock);
  expect(codes(await document.diagnostics())).toEqual([TOKEN, RELEASE]);
});

// https://github.com/rust-lang/rust-analyzer/issues/17300
it('is silent after the quick fix and the save', async () => {
  const server = await start();
  const document = await openLock(server);
  const before = await document.report();
  const [fix] = await document.codeActions(document.rangeOf('redis.del(key)'));
  if (!fix) throw new Error('there is no quick fix');
  await document.apply(fix);
  await document.save();
  expect(await document.report(before.resultId)).toMatchObject({ kind: 'full', items: [] });
});

// https://github.com/microsoft/vscode-eslint/issues/1545
// https://github.com/biomejs/biome-vscode/issues/1082
// https://github.com/astral-sh/ruff-vscode/issues/637
it('reads no source of the project until a document has a lock', async () => {
  const noted = join(project.folder, 'noted');
  const server = await start(project.folder, {
    nodeArguments: ['--require', join(import.meta.dirname, '../support/note-reads.cjs')],
    env: { ...process.env, NOTED: noted },
  });
  project.write('src/sum.ts', 'export const two = 1 + 1;');
  await (
    await server.open(project.folder, 'src/sum.ts', 'typescript', project.read('src/sum.ts'))
  ).diagnostics();
  const read = readFileSync(noted, 'utf8')
    .split('\n')
    .filter((path) => path.startsWith(project.folder));
  expect(read.map((path) => basename(path)).filter((name) => !name.endsWith('.json'))).toEqual(['sum.ts']);
});
