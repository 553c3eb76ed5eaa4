/** Runs the tests of many small projects, in one process of Vitest and one of Jest. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative, sep } from 'node:path';
import { findInstalledTool } from '../../../../scripts/tools/find-tool.ts';
import { projectForTest, root, writeFiles, type Files, type Project } from '../../../support/project.ts';
import { V8_FLAGS } from '../../../support/v8-flags.ts';

const require = createRequire(import.meta.url);
const quote = (value: unknown): string => JSON.stringify(value);

/** Only stops a test that hangs. */
const TIME_LIMIT_MS = 60_000;

export const isTestFile = (name: string): boolean => /\.(?:test|spec)\.[jt]s$/.test(name);

const usesJest = (files: Files): boolean =>
  Object.entries(files).some(([name, text]) => /\bjest\./.test(`${name} ${text}`));

/** The packages that the projects import. Whichever address a project gives its client, that connects to the one server. */
const listPackages = (url: string): Files => ({
  'node_modules/ioredis/index.js': `
    const Client = require(${quote(require.resolve('ioredis'))});
    // A subclass would inherit the package's own exports, which lead to the real class.
    function Redis() {
      return new Client(${quote(url)}, { lazyConnect: true });
    }
    Redis.prototype = Client.prototype;
    module.exports = Redis;
    module.exports.Redis = Redis;`,
  'node_modules/redis/index.js': `
    exports.createClient = () => require(${quote(require.resolve('redis'))}).createClient({ url: ${quote(url)} });`,
  'node_modules/oven/index.js': 'exports.bake = async () => {};',
  // A request does not reach its route. The cases that send one expect no answer from the lock's code.
  'node_modules/express/index.js': 'module.exports = () => ({ get() {}, post() {} });',
  'node_modules/supertest/index.js': 'module.exports = () => ({ get() {}, post() {} });',
  'node_modules/@nestjs/common/index.js': 'exports.Controller = exports.Get = exports.Post = () => () => {};',
  'node_modules/@acme/http/index.js':
    "exports.request = () => ({ get: () => ({ headers: { 'x-version': '1' } }) });",
});

/** Each test file starts with an empty server, and can connect to no other. The work that a case calls without declaring it does nothing. */
const writeSetup = (url: string): string => `
  const { hostname, port } = new URL(${quote(url)});
  const net = process.getBuiltinModule('node:net');
  const { connect } = net.Socket.prototype;
  net.Socket.prototype.connect = function (...args) {
    if (Number(args.flat()[0].port) !== Number(port)) throw new Error('A test has left its own server');
    return connect.apply(this, args);
  };
  for (const name of ['charge', 'count', 'ship']) globalThis[name] = async () => {};
  beforeAll(async () => {
    const socket = net.connect(Number(port), hostname);
    socket.write('FLUSHALL\\r\\n');
    await new Promise((resolve) => socket.once('data', resolve));
    socket.destroy();
  });`;

/** Jest runs CommonJS, and its Babel preset then moves each `jest.mock` above the imports. */
const writeTransformer = (jest: string): string => `
  const hoisting = require(${quote(createRequire(jest).resolve('babel-jest'))}).createTransformer({ configFile: false });
  exports.process = (text, path, options) => {
    const { code } = require(${quote(require.resolve('esbuild'))}).transformSync(text, { loader: 'ts', format: 'cjs', target: 'es2024' });
    return hoisting.process(code, path, options);
  };`;

/**
 * @param projects by the name of their folder
 * @param url of a Redis server that the projects may empty
 * @returns for each project, `passed` or its first error
 */
export function runTests(projects: ReadonlyMap<string, Files>, url: string): Map<string, string> {
  const packages = ['ioredis-mock', 'lockproof', 'vitest'];
  const all = projectForTest({ ...listPackages(url), 'setup.js': writeSetup(url) }, { packages });
  for (const [name, files] of projects) writeFiles(all.at(name), files);
  const { jest = [], vitest = [] } = Object.groupBy(projects, ([, files]) =>
    usesJest(files) ? 'jest' : 'vitest',
  );
  const outcomes = new Map<string, string>();
  for (const result of [...runVitest(all, new Map(vitest)), ...runJest(all, new Map(jest))]) {
    const [project = ''] = relative(all.folder, result.name).split(sep);
    const [error = result.message] = result.assertionResults.flatMap(
      ({ failureMessages }) => failureMessages,
    );
    if ((outcomes.get(project) ?? 'passed') === 'passed')
      outcomes.set(project, result.status === 'failed' ? error.trim().slice(0, 200) : 'passed');
  }
  return outcomes;
}

/** One test file, as both runners report it. */
interface Result {
  readonly name: string;
  readonly status: string;
  readonly message: string;
  readonly assertionResults: readonly { failureMessages: readonly string[] }[];
}

function run({ at, folder }: Project, name: string, args: readonly string[]): Result[] {
  const options = { cwd: folder, encoding: 'utf8', maxBuffer: Infinity } as const;
  const { stderr } = spawnSync(
    process.execPath,
    [...V8_FLAGS, ...args, `--outputFile=${name}.json`],
    options,
  );
  try {
    return (JSON.parse(readFileSync(at(`${name}.json`), 'utf8')) as { testResults: Result[] }).testResults;
  } catch (cause) {
    throw new Error(`${name} wrote no results:\n${stderr}`, { cause });
  }
}

/** A configuration or a manual mock of a package applies to a runner's whole project. All other cases share one. */
const needsOwnRoot = (files: Files): boolean =>
  Object.keys(files).some((name) => /^(?:__mocks__\/|(?:jest|vitest)\.config\.)/.test(name));

function runVitest(all: Project, projects: ReadonlyMap<string, Files>): Result[] {
  const test = {
    globals: true,
    testTimeout: TIME_LIMIT_MS,
    hookTimeout: TIME_LIMIT_MS,
    pool: 'threads',
    setupFiles: [all.at('setup.js')],
  };
  const { own = [], shared = [] } = Object.groupBy(projects, ([, files]) =>
    needsOwnRoot(files) ? 'own' : 'shared',
  );
  const configs = [
    {
      test: { ...test, name: 'shared', include: shared.map(([name]) => `${name}/**/*.{test,spec}.{js,ts}`) },
    },
    ...own.map(([name, files]) => ({
      extends: 'vitest.config.js' in files && all.at(`${name}/vitest.config.js`),
      root: all.at(name),
      test: { ...test, name },
    })),
  ];
  all.write(
    'vitest.config.mjs',
    `const server = { deps: { external: [/runtime.dist/] } };
    export default { test: { projects: ${quote(configs)}.map((one) => ({ ...one, test: { ...one.test, server } })) } };`,
  );
  return run(all, 'vitest', [
    join(root, 'node_modules/vitest/vitest.mjs'),
    'run',
    '--reporter=json',
    '--maxWorkers=1',
  ]);
}

function runJest(all: Project, projects: ReadonlyMap<string, Files>): Result[] {
  const jest = findInstalledTool('jest');
  all.write('transformer.cjs', writeTransformer(jest));
  const configs = [...projects.keys()].map((name) => ({
    rootDir: all.at(name),
    cacheDirectory: all.at('cache'),
    setupFilesAfterEnv: [all.at('setup.js')],
    transform: { '\\.[jt]s$': all.at('transformer.cjs') },
    transformIgnorePatterns: ['node_modules', 'runtime.dist'],
    moduleNameMapper: { '^(\\..*)\\.js$': ['$1.js', '$1.ts'] },
  }));
  all.write('jest.config.json', quote({ projects: configs, testTimeout: TIME_LIMIT_MS }));
  return run(all, 'jest', [jest, '--json', '--runInBand', '--forceExit', '--no-watchman']);
}
