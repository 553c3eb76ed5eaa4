/** What decides the findings of an open document: its text, the files around it, and the configuration. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  CancellationTokenSource,
  DiagnosticSeverity,
  DocumentDiagnosticRequest,
  LSPErrorCodes,
} from 'vscode-languageserver/node';
import { wrongLock } from '../support/project.ts';
import { BLIND_KV, FINISH, GUARDED_KV, KV_CALLER, REDIS, START } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const RULE = 'lockproof/no-blind-release';
const ACQUIRE = "redis.set(lockKey, crypto.randomUUID(), 'PX', 900, 'NX')";
const RELEASE = 'redis.del(lockKey)';
const LOCK = `if (await ${ACQUIRE}) try { await work() } finally { await ${RELEASE} }`;
const COMMONJS = `async function run() { ${LOCK} }\nreturn run();`;

const server = await shareServer();

it.each([
  ['a byte order mark', 'a.js', `\uFEFF${LOCK}`],
  ['a byte order mark on an earlier line', 'a.js', `\uFEFFconst key = 1;\n${LOCK}`],
  ['Windows line ends', 'a.js', `const key = 1;\r\n\r\n${LOCK};\r\n`],
  ['line separators that only ECMAScript counts', 'a.js', `const key = "\u2028";\u2029${LOCK}`],
  ['surrogate pairs', 'a.js', `const key = "🔒🔒"; ${LOCK}`],
  ['a hashbang', 'a.js', `#!/usr/bin/env node\n${LOCK}`],
  ['JSX', 'a.js', `const button = <a>🔓</a>;\n${LOCK}`],
  [
    'other directives',
    'a.js',
    `/* eslint no-console: error, lockproof/unknown: error */ // eslint-disable-line no-alert\n${LOCK}`,
  ],
  ...['a.js', 'a.ts'].map((name) => ['a source import', name, `import source wasm from './a.wasm'; ${LOCK}`]),
  ['a dynamic source import', 'a.js', `await import.source('./a.wasm'); ${LOCK}`],
  ['a deferred import', 'a.js', `import defer * as heavy from './heavy.js'; ${LOCK}`],
  ['an import that is named source', 'a.js', `import source from './source.js'; ${LOCK}`],
  ...['a.cjs', 'a.js', 'a'].map((name) => ['CommonJS', name, COMMONJS]),
  ...['a.mjs', 'a', '.a.es6'].map((name) => ['an import', name, `import "x"; ${LOCK}`]),
])('locates a finding and its acquire after %s in %s', async (_, name, text) => {
  const document = await createWorkspace(server).open(name, text);
  const ranges = (await document.diagnostics()).flatMap(({ range, relatedInformation = [] }) => [
    range,
    ...relatedInformation.map(({ location }) => location.range),
  ]);
  expect(ranges.map((range) => document.textAt(range))).toEqual([RELEASE, ACQUIRE]);
});

it.each([
  ['a disabled rule', 'a.js', `/* eslint-disable ${RULE} */ ${LOCK}`, 'inconclusive'],
  ['an installed package', 'node_modules/x/index.js', LOCK, 'skipped'],
  ['a test', 'a.test.js', LOCK, 'skipped'],
  ['a syntax error', 'a.js', `${LOCK}\nconst x =`, 'skipped'],
  ['an undecided lock', 'a.js', FINISH, 'inconclusive'],
])('has no finding and the right status for %s', async (_, name, text, state) => {
  const document = await createWorkspace(server, { [name]: text }).open(name);
  expect([...(await document.diagnostics()), ...(await document.fixAll())]).toEqual([]);
  expect(server.statusOf(document)).toMatchObject({ state });
});

it.each([
  ['prose', '// note\n', '// a longer note\n', 1],
  ['a new line', '/* note */\n', '/* no\nte */\n', 1],
  ['a comment before code', '/* note */ ', '/* notes */ ', 1],
  ['a new directive', '// note\n', '// eslint-disable-next-line\n', 0],
  ['a removed directive', '// eslint-disable-next-line\n', '// note\n', 1],
  ['a comment that no longer ends', '/* note */\n', '/* note /\n', 0],
  ['a comment that ends early', '/* note */\n', '/* note */ /* */ /*/\n', 0],
])('stays exact after an edit in a comment: %s', async (_, before, after, count) => {
  const document = await createWorkspace(server).open('a.js', `${before}${LOCK} /**/`);
  await document.diagnostics();
  await document.change(`${after}${LOCK} /**/`);
  const marked = (await document.diagnostics()).map(({ range }) => document.textAt(range));
  expect(marked).toEqual(Array(count).fill(RELEASE));
});

it('keeps a comment that was typed since the last analysis when it fixes that line', async () => {
  const withNote = (note: string): string => wrongLock.replace('del(key);', `del(key); // ${note}`);
  const document = await createWorkspace(server).open('stock.ts', withNote('old'));
  await document.diagnostics();
  await document.change(withNote('newer'));
  for (const action of await document.fixAll()) await document.apply(action);
  expect(document.text).toMatch(/releaseLease.*; \/\/ newer\n/);
});

it('keeps untitled documents apart', async () => {
  const first = await server.openUri('untitled:Untitled-1', 'javascript', LOCK);
  const second = await server.openUri('untitled:Untitled-2', 'javascript', '');
  expect(await second.diagnostics()).toEqual([]);
  expect(await first.diagnostics()).toHaveLength(1);
  await first.close();
});

describe('findings follow', () => {
  it.each(['src', 'link'])('an imported helper in %s: its buffer first, then the disk', async (via) => {
    const { open, changeOnDisk, folder } = createWorkspace(server, {
      'src/kv.js': GUARDED_KV,
      'src/payout.js': KV_CALLER,
    });
    symlinkSync(join(folder, 'src'), join(folder, 'link'), 'dir');
    const [payout, kv] = [await open(`${via}/payout.js`), await open(`${via}/kv.js`)];
    expect(await payout.diagnostics()).toEqual([]);
    await server.refreshedBy(() => kv.change(BLIND_KV));
    expect(await payout.diagnostics()).toMatchObject([{ code: RULE }]);
    await server.refreshedBy(() => kv.close());
    expect(await payout.diagnostics()).toEqual([]);
    await server.refreshedBy(() => changeOnDisk(`${via}/kv.js`, BLIND_KV));
    expect(await payout.diagnostics()).toMatchObject([{ code: RULE }]);
  });

  it('the other half of a lock, which need not be open', async () => {
    const { open } = createWorkspace(server, { 'start.js': START, 'finish.js': FINISH });
    const finish = await open('finish.js');
    expect(await finish.diagnostics()).toMatchObject([{ code: RULE }]);
    await server.refreshedBy(() => open('start.js', REDIS));
    expect(await finish.diagnostics()).toEqual([]);
  });

  it('a token that an imported function returns', async () => {
    const { open } = createWorkspace(server, {
      'kv.js': GUARDED_KV,
      'node.js': "export const nodeName = () => 'api';\n",
      'payout.js': `import { nodeName } from './node.js';\n${KV_CALLER.replace('crypto.randomUUID', 'nodeName')}`,
    });
    expect(await (await open('payout.js')).diagnostics()).toMatchObject([
      { code: 'lockproof/require-unique-token' },
    ]);
  });
});

it('abandons a cancelled analysis, and answers for another file first', async () => {
  const { open } = createWorkspace(server);
  const small = await open('small.js', LOCK);
  const functions = Array.from(
    { length: 300 },
    (_, n) => `export async function job${n}(lockKey) { ${LOCK} }`,
  );
  const large = await open('large.js', functions.join('\n'));
  const source = new CancellationTokenSource();
  const pulling = server.connection.sendRequest(
    DocumentDiagnosticRequest.type,
    { textDocument: { uri: large.uri } },
    source.token,
  );
  setTimeout(() => {
    source.cancel();
  }, 20);
  await expect(pulling).rejects.toMatchObject({ code: LSPErrorCodes.RequestCancelled });
  expect(await small.diagnostics()).toHaveLength(1);
  expect(server.statusOf(large)).toBeUndefined();
});

describe('the configuration', () => {
  const CONFIG = 'lockproof.config.json';

  it('comes from lockproof.config.json, and then from the settings that the user has changed', async () => {
    onTestFinished(() => server.configure({}));
    const { open, changeOnDisk } = createWorkspace(server, { [CONFIG]: '{ "ignoreKeys": ["lockKey"] }' });
    const document = await open('a.js', LOCK);
    expect(await document.diagnostics()).toEqual([]);
    await changeOnDisk(CONFIG, '{ "rules": { "no-blind-release": "warn" } }');
    expect(await document.diagnostics()).toMatchObject([{ severity: DiagnosticSeverity.Warning }]);
    await server.configure({ rules: { [RULE]: 'hint' }, config: 'misspelt' as never });
    expect(await document.diagnostics()).toMatchObject([{ severity: DiagnosticSeverity.Hint }]);
    await server.configure({ rules: { [RULE]: 'off', 'lockproof/unknown': 'error' } });
    expect(await document.diagnostics()).toEqual([]);
  });

  it("accepts ESLint's spellings of a level, and ignores an invalid one", async () => {
    onTestFinished(() => server.configure({}));
    const { Error, Warning, Hint } = DiagnosticSeverity;
    const document = await createWorkspace(server).open('a.js', LOCK);
    const cases = [
      [{ [RULE]: 0 }, []],
      [{ [RULE]: 1 }, [Warning]],
      [{ [RULE]: 2 }, [Error]],
      [{ [RULE]: ['off'] }, []],
      [{ [RULE]: 'warn' }, [Warning]],
      [{ 'no-blind-release': 'hint' }, [Hint]],
      [{ [RULE]: 'eror' }, [Error]],
    ] as const;
    for (const [rules, expected] of cases) {
      await server.configure({ rules: rules as never });
      expect([rules, (await document.diagnostics()).map(({ severity }) => severity)]).toEqual([
        rules,
        expected,
      ]);
    }
  });

  it("prefers the user's level to that of lockproof.config.json, also if it is the preset's", async () => {
    onTestFinished(() => server.configure({}));
    const { open } = createWorkspace(server, { [CONFIG]: '{ "rules": { "no-blind-release": "warn" } }' });
    await server.configure({ rules: { [RULE]: 'error' } });
    expect(await (await open('a.js', LOCK)).diagnostics()).toMatchObject([
      { severity: DiagnosticSeverity.Error },
    ]);
  });

  it('removes the findings that a fix has ended without a save, if files are checked on save', async () => {
    onTestFinished(() => server.configure({}));
    await server.configure({ run: 'onSave' });
    const document = await createWorkspace(server).open('stock.ts');
    // Opening a document asks for a pull, too.
    await server.refreshedBy(async () => createWorkspace(server).open('a.js', LOCK));
    expect(await document.diagnostics()).toHaveLength(2);
    await server.refreshedBy(async () => {
      for (const action of await document.fixAll()) await document.apply(action);
    });
    expect(await document.diagnostics()).toEqual([]);
  });

  it('declares locks by lockKeys', async () => {
    onTestFinished(() => server.configure({}));
    const text = `${REDIS}export async function seat(id, work) {
      if (!(await redis.set(\`seen:\${id}\`, crypto.randomUUID(), 'EX', 9, 'NX'))) return;
      try { await work(); } catch { await redis.del(\`seen:\${id}\`); }
    }`;
    const document = await createWorkspace(server).open('a.js', text);
    expect(await document.diagnostics()).toEqual([]);
    await server.configure({ lockKeys: ['seen:'] });
    expect(await document.diagnostics()).toContainEqual(expect.objectContaining({ code: RULE }));
  });

  it('is named in the status if it is invalid', async () => {
    const document = await createWorkspace(server, { [CONFIG]: '{ "preset": 1 }' }).open('a.js', LOCK);
    await document.diagnostics();
    expect(server.statusOf(document)?.state).toBe('failed');
    expect(server.statusOf(document)?.reason).toMatch(/lockproof\.config\.json: .*preset/);
  });
});

it.each([
  ['eslint-plugin-lockproof', '9.9.9'],
  ['lockproof/eslint-plugin', '8.8.8'],
])('warns once if the plugin in %s has another version', async (folder, version) => {
  const { open } = createWorkspace(server, {
    [`app/node_modules/${folder}/package.json`]: JSON.stringify({ version }),
  });
  for (const name of ['app/a.ts', 'app/src/b.ts']) await (await open(name, wrongLock)).diagnostics();
  expect(server.messages).toEqual([expect.stringContaining(`eslint-plugin-lockproof ${version}`)]);
});
