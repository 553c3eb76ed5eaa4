/** A VS Code server with extensions installed, in temporary folders of its own. */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { IS_DEEP } from '../../support/depth.ts';
import { buildProject } from '../../support/project.ts';
import { STEP_TIMEOUT_MS, poll } from './poll.ts';
import { QUIET_SETTINGS } from './quiet-settings.ts';

export interface VscodeServer {
  readonly url: string;
  /** Folder of the installed extensions. */
  readonly extensions: string;
  /** What the server printed so far. */
  readonly log: () => string;
  /** Ends the server with all of its children and removes its folders. */
  readonly stop: () => Promise<void>;
}

/**
 * Runs the server in a process group of its own, and ends the whole group once standard input closes: however the test
 * process ends, no extension host is left behind.
 */
const GUARD = `
  const { spawn } = require('node:child_process');
  const server = spawn(process.execPath, process.argv.slice(1), { stdio: ['ignore', 'inherit', 'inherit'] });
  server.on('exit', (code) => process.exit(code ?? 1));
  process.stdin.resume().on('close', () => process.kill(-process.pid, 'SIGKILL'));
`;

/** The list that VS Code keeps of installed language packs. This one has the few words that pictures show. */
const LANGUAGE_PACKS = {
  'zh-cn': {
    hash: 'lockproof-tests',
    extensions: [{ extensionIdentifier: { id: 'lockproof-tests.chinese' }, version: '1.0.0' }],
    translations: { vscode: join(import.meta.dirname, 'chinese.json') },
    label: '中文(简体)',
  },
};

/** Built-in extensions that would start in each window, and that no test uses. They load only in the deep projects. */
const UNUSED_EXTENSIONS = [
  'configuration-editing',
  'debug-auto-launch',
  'emmet',
  'extension-editing',
  'git',
  'git-base',
  'github',
  'github-authentication',
  'json-language-features',
  'merge-conflict',
  'microsoft-authentication',
  'npm',
  'terminal-suggest',
  'typescript-language-features',
].map((name) => `vscode.${name}`);

export interface ServerOptions {
  /** Packed extensions, installed the way a user installs them. */
  readonly extensions: readonly string[];
  /** User settings beside the quiet ones. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** English when absent. */
  readonly locale?: 'en' | 'zh-cn';
}

/** @param home folder of the prepared server */
export async function startServer(home: string, options: ServerOptions): Promise<VscodeServer> {
  const { folder, remove } = buildProject();
  const userData = join(folder, 'user');
  mkdirSync(join(userData, 'User'), { recursive: true });
  const write = (path: string, content: unknown) => {
    writeFileSync(join(userData, path), JSON.stringify(content));
  };
  write('User/settings.json', { ...QUIET_SETTINGS, ...options.settings });
  write('User/argv.json', { locale: options.locale ?? 'en' });
  write('languagepacks.json', LANGUAGE_PACKS);

  const node = join(home, 'node');
  const main = join(home, 'server', 'out', 'server-main.js');
  const folders = ['--user-data-dir', userData, '--server-data-dir', join(folder, 'server')];
  const extensions = join(folder, 'extensions');
  folders.push('--extensions-dir', extensions);
  const env = {
    ...bareEnvironment(),
    HOME: folder,
    EXTENSIONS_GALLERY: '{}', // no market-place
    VSCODE_SKIP_BUILTIN_EXTENSIONS: IS_DEEP ? '' : UNUSED_EXTENSIONS.join(),
  };

  const install = options.extensions.flatMap((path) => ['--install-extension', path]);
  execFileSync(node, [main, ...folders, ...install], { env, timeout: STEP_TIMEOUT_MS });

  const flags = ['--host', '127.0.0.1', '--port', '0', '--without-connection-token'];
  flags.push('--accept-server-license-terms', '--telemetry-level', 'off');
  const child = spawn(node, ['-e', GUARD, main, ...flags, ...folders], { env, detached: true });
  let log = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (log += text));
  }
  const stop = async () => {
    await endGroup(child);
    remove();
  };

  try {
    const port = await poll('the VS Code server to listen', () => {
      if (child.exitCode !== null) throw new Error(`the VS Code server ended: ${log}`);
      return /agent listening on (\d+)/.exec(log)?.[1];
    });
    return { url: `http://127.0.0.1:${port}`, extensions, log: () => log, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** The environment without what the test runner or an editor around it put there. */
function bareEnvironment(): NodeJS.ProcessEnv {
  const foreign = /^(?:VSCODE_|ELECTRON_|NODE_OPTIONS$|NODE_V8_COVERAGE$|npm_|VITEST|XDG_)/;
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !foreign.test(name)));
}

async function endGroup(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.stdin?.end(); // the guard ends the group
  await ended;
}
