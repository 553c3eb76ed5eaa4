/**
 * Gets the programs that the demo and `npm test` start. Takes only what is missing, and says so before it does. This part needs no
 * `npm ci`; `npm run setup` goes on with `setup/test-packages.ts`.
 *
 *   npm run setup            Redis, PostgreSQL, Git and ps
 *   npm run setup -- --all   also Redis 8 and Valkey 9, and for the end-to-end flow a browser and VS Code
 */
import { prepareServers } from './setup/servers.mjs';
import { FOR_TESTS, requireBrowser, requireTools } from './setup/tools.mjs';
import { prepareVscode } from './setup/vscode.mjs';
import { say } from './setup/run.mjs';

const flags = process.argv.slice(2);
const unknown = flags.find((flag) => flag !== '--all');
if (unknown) {
  say(`unknown option ${unknown}; the only one is --all`);
  process.exit(2);
}

try {
  requireTools(...FOR_TESTS);
  if (flags.includes('--all')) prepareAll();
  say('the programs are there');
} catch (error) {
  say(error.message);
  process.exitCode = 1;
}

function prepareAll() {
  prepareServers();
  if (process.platform === 'linux') {
    requireBrowser();
    prepareVscode();
  } else {
    say('the end-to-end flow runs on Linux only; the rest is set up');
  }
}
