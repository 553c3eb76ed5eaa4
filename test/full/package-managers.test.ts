/** Install, lint and fix with each package manager, in a workspace. The editor's action installs the runtime, also for a teammate's clone. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { AddRuntimeRequest, FixRequest, type FindingParams } from '../../extension/src/protocol/messages.ts';
import { ADD_RUNTIME } from '../../extension/src/protocol/names.ts';
import { LanguageServer } from '../extension/support/language-server.ts';
import { MUTEX, mutexCaller, REDIS } from '../extension/support/samples.ts';
import { projectForSuite, root as lockproofClone } from '../support/project.ts';
import { ownRedis } from '../support/redis.ts';
import { INIT, install, pack, run, writeProject } from './support.ts';

const LOCK = `${REDIS}export async function ship(id, work) {
  if (!(await redis.set(\`ship:lock:\${id}\`, 'locked', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(\`ship:lock:\${id}\`); }
}
`;

/** The lines of GitHub's template for Node that concern an install. */
const GITIGNORE = `*.log
node_modules/
.npm
*.tgz
.yarn-integrity
.yarn/cache
.yarn/unplugged
.yarn/build-state.yml
.yarn/install-state.gz
.pnp.*
`;

/** Another request takes the lock over during the work, and has to keep it. A script in the project would count as a writer of the key. */
const RACE = `import { Redis } from 'ioredis';
import { ship } from './ship.js';
const other = new Redis(process.env.REDIS_URL);
await ship(1, () => other.set('ship:lock:1', 'B'));
console.log(await other.getdel('ship:lock:1'));
process.exit();
`;

const { server: redis } = await ownRedis();
const { folder } = projectForSuite();
let plugin: string;
let env: NodeJS.ProcessEnv;

beforeAll(async () => {
  plugin = await pack('eslint-plugin', folder);
  const tools = join(folder, 'tools');
  writeProject(tools, 'module', {});
  await install(tools, ['pnpm@12', '@yarnpkg/cli-dist@4']);
  // Yarn does not read npm's configuration.
  const registry = new URL((await run('npm', ['config', 'get', 'registry'], { cwd: tools })).stdout);
  env = {
    ...Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !/^npm_(?!config_registry)/.test(name)),
    ),
    CI: 'false',
    PATH: `${join(tools, 'node_modules/.bin')}${delimiter}${process.env.PATH ?? ''}`,
    YARN_NPM_REGISTRY_SERVER: registry.href,
    YARN_UNSAFE_HTTP_WHITELIST: registry.hostname,
    YARN_ENABLE_TELEMETRY: '0',
  };
});

test.each([
  ['npm', 'npx --no --', {}],
  ['pnpm', 'pnpm exec', { 'pnpm-workspace.yaml': 'packages:\n  - api\n' }],
  ['yarn', 'yarn', { 'yarn.lock': '' }],
])('%s', async (manager, exec, files) => {
  const root = join(folder, manager);
  const api = join(root, 'api');
  const devDependencies = { eslint: '10', 'eslint-plugin-lockproof': `file:${plugin}` };
  writeProject(root, 'module', {
    ...files,
    'api/package.json': JSON.stringify({ name: 'api', private: true, type: 'module', devDependencies }),
    'api/eslint.config.js':
      "import lockproof from 'eslint-plugin-lockproof';\nexport default [lockproof.configs.ci];\n",
    'api/required.config.cjs': "module.exports = [require('eslint-plugin-lockproof').configs.ci];\n",
    'api/ship.js': LOCK,
    'api/mutex.js': MUTEX,
    'api/backup.js': mutexCaller('backup'),
  });
  writeFileSync(join(root, 'package.json'), '{ "private": true, "workspaces": ["api"] }');
  const shell = (command: string) => run('sh', ['-c', command], { cwd: api, env });

  const server = await LanguageServer.start(root, { isExtension: true, trusted: true, env });
  onTestFinished(async () => {
    await server.stop();
  });
  const document = await server.open(api, 'ship.js', 'javascript', LOCK);
  const finding = { textDocument: { uri: document.uri }, position: document.rangeOf('redis.del').start };
  expect(await server.connection.sendRequest(AddRuntimeRequest, finding)).toBeNull();

  await expect(shell(`${exec} eslint .`)).rejects.toMatchObject({ code: 1 });
  await shell(`${exec} eslint --fix ship.js`);
  expect(readFileSync(join(api, 'ship.js'), 'utf8')).toContain('await releaseLease(');
  await expect(shell(`${exec} lockproof check`)).rejects.toMatchObject({ code: 1 });
  await shell(`${exec} lockproof check --fix`);
  await shell(`${exec} eslint --config required.config.cjs .`);
  const node = manager === 'yarn' ? 'yarn node' : 'node';
  expect((await shell(`${node} -p "typeof require('lockproof').releaseLease"`)).stdout).toBe('function\n');
});

test.each([
  ['npm', 'npm ci', 'node', {}],
  ['pnpm', 'pnpm install --frozen-lockfile', 'node', { 'pnpm-lock.yaml': '' }],
  ['yarn', 'yarn install --immutable', 'yarn node', { 'yarn.lock': '' }],
])(
  '%s: a clone installs from the lock file and runs the fixed code',
  async (manager, frozen, node, files) => {
    const [root, clone] = [join(folder, `${manager}-own`), join(folder, `${manager}-clone`)];
    const lock = LOCK.replace('new Redis()', 'new Redis(process.env.REDIS_URL)');
    writeProject(root, 'module', { ...files, '.gitignore': GITIGNORE, 'ship.js': lock });
    const shell = (command: string, cwd = root) =>
      run('sh', ['-c', command], { cwd, env: { ...env, REDIS_URL: redis.url, RACE } });
    await shell(`git init --quiet && ${manager} add ioredis@5`);
    expect((await shell(`${node} --input-type=module --eval "$RACE"`)).stdout).toBe('null\n');

    const server = await LanguageServer.start(root, { isExtension: true, trusted: true, env });
    onTestFinished(async () => {
      await server.stop();
    });
    const document = await server.open(root, 'ship.js', 'javascript', lock);
    const actions = await document.codeActions(document.rangeOf('redis.del'));
    const offer = actions.find(({ command }) => command?.command === ADD_RUNTIME);
    expect(offer?.title).toContain(`${manager} install`);
    const finding = offer?.command?.arguments?.[0] as FindingParams;
    expect(await server.connection.sendRequest(AddRuntimeRequest, finding)).toBeNull();
    expect(server.messages).toEqual([expect.stringContaining('The lockproof runtime is installed.')]);
    const fix = await server.connection.sendRequest(FixRequest, finding);
    if (fix) await document.apply(fix);
    expect(document.text).toContain("from 'lockproof'");
    writeFileSync(join(root, 'ship.js'), document.text);

    await shell('git add --all && git -c user.name=A -c user.email=a@example.com commit --quiet -m Fix');
    await run('git', ['clone', '--quiet', root, clone]);
    // The first project's tarball must not stand in for the clone's.
    rmSync(root, { recursive: true });
    await shell(frozen, clone);
    expect((await shell(`${node} --input-type=module --eval "$RACE"`, clone)).stdout).toBe('B\n');
  },
);

test.each([
  ['npm', 'npx --no --', 'npm ci', {}],
  ['pnpm', 'pnpm exec', 'pnpm install --frozen-lockfile', { 'pnpm-workspace.yaml': 'packages:\n  - api\n' }],
  ['yarn', 'yarn', 'yarn install --immutable', { 'yarn.lock': '' }],
])(
  '%s: npm run init sets up a monorepo, and replaces another build',
  { timeout: 900_000 },
  async (manager, exec, frozen, files) => {
    const [root, clone] = [join(folder, `我的 ${manager}`), join(folder, `同事的 ${manager}`)];
    const shell = async (command: string, cwd = root) =>
      (await run('sh', ['-ec', command], { cwd, env })).stdout;
    const init = () => run(process.execPath, [...INIT, root, '--yes'], { cwd: lockproofClone, env });
    const commit = () =>
      shell('git add --all && git -c user.name=A -c user.email=a@example.com commit --quiet -m Step');
    const readRuntime = () =>
      shell(
        `${manager === 'yarn' ? 'yarn ' : ''}node -p "typeof require('lockproof').releaseLease"`,
        join(root, 'api'),
      );

    const { version } = JSON.parse(readFileSync(join(lockproofClone, 'package.json'), 'utf8')) as {
      version: string;
    };
    const old = `vendor/lockproof-${version}.tgz`;
    writeProject(root, 'module', {
      ...files,
      '.gitignore': `${GITIGNORE}broken\n`,
      'package/package.json': JSON.stringify({ name: 'lockproof', version }),
      'package/index.js': '',
      'api/package.json': JSON.stringify({
        name: 'api',
        type: 'module',
        dependencies: { lockproof: `file:../${old}` },
      }),
      'api/ship.js': LOCK,
    });
    writeFileSync(
      join(root, 'package.json'),
      JSON.stringify({ private: true, workspaces: ['api'], scripts: { postinstall: 'test ! -e broken' } }),
    );
    await shell(
      `git init --quiet; mkdir vendor; tar -czf ${old} package; rm -r package; ${manager} install; touch broken`,
    );
    await commit();

    await expect(init()).rejects.toThrow('taken back');
    expect([await shell('git status --porcelain'), await readRuntime()]).toEqual(['', 'undefined\n']);

    rmSync(join(root, 'broken'));
    await init();
    expect([await readRuntime(), existsSync(join(root, old))]).toEqual(['function\n', false]);
    await commit();
    await init();
    expect(await shell('git status --porcelain')).toBe('');

    await run('git', ['clone', '--quiet', root, clone]);
    rmSync(root, { recursive: true });
    await shell(`${frozen}; ${exec} eslint .; ${exec} lockproof check`, clone);
    writeFileSync(join(clone, 'api/bill.js'), LOCK.replaceAll('ship', 'bill'));
    await expect(shell(`${exec} eslint .`, clone)).rejects.toMatchObject({ code: 1 });
  },
);
