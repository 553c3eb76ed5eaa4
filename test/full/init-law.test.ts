/** The law of `npm run init`: each command that passed before it passes after it, and each lint error is still reported. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { project } from '../support/hosts/command-line.ts';
import { projectForSuite, root } from '../support/project.ts';
import { INIT, install, run, writeProject } from './support.ts';

const LOCK = `import { Redis } from 'ioredis';

const redis = new Redis({ lazyConnect: true });

export async function pay(id, work) {
  const key = \`pay:lock:\${id}\`;
  if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return;
  try {
    await work();
  } finally {
    await redis.del(key);
  }
}
`;
const RULES = { 'no-debugger': 'error', 'no-undef': 'error' };
const ESLINTRC = { root: true, parserOptions: { ecmaVersion: 2022, sourceType: 'module' }, rules: RULES };

const INSTALLS = {
  npm: { frozen: 'npm ci', production: 'npm ci --omit=dev' },
  pnpm: { frozen: 'pnpm install --frozen-lockfile', production: 'pnpm install --frozen-lockfile --prod' },
  yarn: {
    frozen: 'yarn install --frozen-lockfile',
    production: 'yarn install --frozen-lockfile --production',
  },
};

interface Case {
  readonly manager: keyof typeof INSTALLS;
  /** The package with the code, if that is not the root. */
  readonly folder?: string;
  readonly manifest: { readonly private?: false; readonly [field: string]: unknown };
  readonly files?: Readonly<Record<string, string | object>>;
  /** Reports a `debugger` statement. */
  readonly lint: string;
  /** The script that runs `lint`. One that is named `lint` tells the installer that there is a linter. */
  readonly script?: string;
  readonly format?: string;
  readonly hasEslint: boolean;
}

const CASES: Readonly<Record<string, Case>> = {
  'a workspace whose package has an .eslintrc': {
    manager: 'pnpm',
    folder: 'api',
    manifest: { devDependencies: { eslint: '8.57.1' } },
    files: { 'pnpm-workspace.yaml': 'packages:\n  - api\n', 'api/.eslintrc.json': ESLINTRC },
    lint: 'eslint src --ext .js',
    hasEslint: true,
  },
  'a service with Prettier, an older OpenTelemetry, and TypeScript that ESLint skips': {
    manager: 'npm',
    manifest: {
      dependencies: { '@opentelemetry/api': '~1.8.0', ioredis: '5' },
      devDependencies: { eslint: '9', prettier: '3' },
    },
    files: {
      '.prettierrc': { tabWidth: 4 },
      'eslint.config.js': `export default [${JSON.stringify({ rules: RULES })}];`,
      'src/home.ts': 'export const home: unknown = process.env.HOME;',
    },
    lint: 'eslint . && prettier --check .',
    format: 'prettier --write .',
    hasEslint: true,
  },
  'a service with Biome': {
    manager: 'npm',
    manifest: { devDependencies: { '@biomejs/biome': '2' } },
    files: { 'biome.json': {} },
    lint: 'biome ci .',
    format: 'biome format --write .',
    hasEslint: false,
  },
  'a published library with oxlint': {
    manager: 'npm',
    manifest: { private: false, devDependencies: { oxlint: '1' } },
    lint: 'oxlint --deny-warnings',
    hasEslint: false,
  },
  'a service with Yarn 1 and no linter': {
    manager: 'yarn',
    manifest: {},
    lint: '! grep -r debugger src',
    script: 'test',
    hasEslint: true,
  },
};

const { folder: tools } = projectForSuite();
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_(?!config_registry)/.test(name)),
  ),
  npm_config_prefer_offline: 'true',
  PATH: [join(tools, 'node_modules/.bin'), join(root, 'node_modules/esbuild/bin'), process.env.PATH].join(
    delimiter,
  ),
};

beforeAll(async () => {
  writeProject(tools, 'module', {});
  await install(tools, ['pnpm@10', 'yarn@1']);
});

/** The error of a failed command has all of its output. */
const shell = (command: string, cwd: string, more = {}) =>
  run('sh', ['-ec', `exec >&2; ${command}`], { cwd, env: { ...env, ...more } });

/** Starts the installer through `npm run`, which hands down its settings, but without the build. */
function init(folder: string, more = {}) {
  const scripts = { init: `cd "${root}" && node ${INIT.join(' ')} "${folder}" --yes` };
  return shell('npm run init', project([], { 'package.json': JSON.stringify({ scripts }) }), more);
}

function create({ folder = '.', manifest, files, lint, script = 'lint', format = 'true' }: Case): string {
  const scripts = {
    [script]: lint,
    format,
    build: 'esbuild src/pay.js --bundle --platform=node --outfile=node_modules/built.js',
  };
  const own = {
    name: 'shop',
    version: '1.0.0',
    private: true,
    type: 'module',
    exports: './src/pay.js',
    scripts,
    dependencies: { ioredis: '5' },
  };
  const all: Record<string, string | object> = {
    '.gitignore': 'node_modules\n*.tgz\n',
    '.github/workflows/ci.yml': 'name: CI\n',
    'package.json': { private: true },
    [join(folder, 'package.json')]: { ...own, ...manifest },
    [join(folder, 'src/pay.js')]: LOCK,
    ...files,
  };
  const textOf = (content: string | object) =>
    typeof content === 'string' ? content : JSON.stringify(content, null, 2);
  return project(
    [],
    Object.fromEntries(Object.entries(all).map(([name, content]) => [name, textOf(content)])),
  );
}

async function expectCommandsToPass(
  origin: string,
  { manager, folder = '.', manifest, script = 'lint' }: Case,
): Promise<void> {
  await shell('git add --all; git -c user.name=A -c user.email=a@example.com commit --quiet -m Step', origin);
  const consumer = project([], {});
  const clone = join(project([], {}), 'clone');
  const cwd = join(clone, folder);
  await run('git', ['clone', '--quiet', origin, clone]);
  await shell(INSTALLS[manager].frozen, clone);
  await shell(`npm run ${script}; npm run build; npm pack --pack-destination "${consumer}"`, cwd);
  if (manifest.private === false) {
    await shell(`npm install ./shop-1.0.0.tgz; node --eval "import('shop')"`, consumer);
    expect(existsSync(join(consumer, 'node_modules/shop/vendor'))).toBe(false);
  }
  writeFileSync(join(cwd, 'src/bug.js'), 'debugger;\n');
  await expect(shell(`npm run --silent ${script}`, cwd)).rejects.toThrow(/bug\.js[^]*debugger/i);
  await shell(
    `rm -rf node_modules ${folder}/node_modules; ${INSTALLS[manager].production}; node ${folder}/src/pay.js`,
    clone,
  );
}

test.each(Object.entries(CASES))('%s', { timeout: 900_000 }, async (_name, each) => {
  const origin = create(each);
  const cwd = join(origin, each.folder ?? '.');
  await shell(`git init --quiet; ${each.manager} install; cd "${cwd}"; npm run format`, origin);
  await expectCommandsToPass(origin, each);

  await init(origin);
  expect(existsSync(join(cwd, 'node_modules/eslint'))).toBe(each.hasEslint);
  await expectCommandsToPass(origin, each);

  await shell(`npx --no lockproof check --fix; ${each.manager} install`, origin, { CI: 'false' });
  expect(readFileSync(join(cwd, 'src/pay.js'), 'utf8')).toContain(
    each.manifest.private === false ? 'redis.call' : 'releaseLease',
  );
  await expectCommandsToPass(origin, each);
});

test("the project's npm settings outrank the user's file, but not the shell", async () => {
  const settings = (value: string) => `message=${value}\ntag-version-prefix=${value}\n`;
  const preinstall = 'echo "seen: $npm_config_message $npm_config_tag_version_prefix"; exit 1';
  const folder = project([], {
    'package.json': JSON.stringify({ scripts: { preinstall } }),
    'biome.json': '{}',
    '.npmrc': settings('project'),
  });
  const own = (await run('npm', ['config', 'get', 'registry'], { cwd: tools })).stdout;
  const user = join(project([], { npmrc: `registry=${own}${settings('user')}` }), 'npmrc');
  await expect(init(folder, { npm_config_userconfig: user, npm_config_message: 'shell' })).rejects.toThrow(
    'seen: shell project',
  );
});
