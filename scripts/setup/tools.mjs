/** The programs that the demo and the tests start, and the packages that hold them. */
import { accessSync, constants, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { installPackages } from './packages.mjs';
import { findPostgres } from './postgres.mjs';
import { run } from './run.mjs';

/** Ubuntu's own name for the package; it holds a snap, which is why Chrome does as well. */
const chromiumPackage = isUbuntu() ? 'chromium-browser' : 'chromium';

// `unpacked` lists the programs of a tool that also works without being installed.
const POSTGRES = {
  commands: ['postgres'],
  apt: ['postgresql'],
  brew: ['postgresql@17'],
  unpacked: ['postgres', 'initdb'],
};
export const FOR_TESTS = [
  {
    commands: ['redis-server'],
    apt: ['redis-server', 'redis-tools'],
    brew: ['redis'],
    unpacked: ['redis-server'],
  },
  POSTGRES,
  { commands: ['git'], apt: ['git'], brew: ['git'], unpacked: ['git'] },
  { commands: ['ps'], apt: ['procps'], brew: [], unpacked: ['ps'] },
];
// Without fonts of its own a slim machine draws screenshots with empty boxes for letters, Latin and Chinese.
const BROWSER = {
  commands: ['chromium', 'chromium-browser', 'google-chrome'],
  apt: [chromiumPackage, 'fonts-dejavu-core', 'fonts-wqy-microhei'],
  brew: [],
};
// VS Code has a few native modules, which are compiled for the server's Node.
export const COMPILER = ['python3', 'make', 'g++'].map((command) => ({
  commands: [command],
  apt: [command],
  brew: [],
}));

/**
 * Installs those of the tools that are missing.
 * @throws when that takes a person; the message says what to type
 */
export function requireTools(...tools) {
  const missing = tools.filter((tool) => !findTool(tool));
  if (missing.length > 0) installPackages(missing);
}

/** The folder that holds `postgres` and `initdb`. */
export function requirePostgres() {
  const folder = findPostgres();
  if (!folder) throw new Error('PostgreSQL is missing. Run: npm run setup');
  return folder;
}

/**
 * Absolute path of the browser: `$CHROMIUM`, else the first of the known ones on PATH, which is installed where missing.
 * @throws when there is none, or when it does not run (Ubuntu's package without the snap that it stands for)
 */
export function requireBrowser() {
  requireTools(BROWSER);
  const browser = findTool(BROWSER);
  run(browser, ['--version']);
  return browser;
}

function findTool(tool) {
  if (tool === POSTGRES) return findPostgres();
  if (tool === BROWSER && process.env.CHROMIUM) return process.env.CHROMIUM;
  const folders = (process.env.PATH ?? '').split(delimiter);
  return tool.commands
    .flatMap((command) => folders.map((folder) => join(folder, command)))
    .find(isExecutable);
}

function isExecutable(file) {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function isUbuntu() {
  try {
    return /^ID=ubuntu$/m.test(readFileSync('/etc/os-release', 'utf8'));
  } catch {
    return false;
  }
}
