// Gets the code of one commit from GitHub, without its history.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** What the rules read: code, and what says how it is imported. */
const CODE = ['ts', 'tsx', 'mts', 'cts', 'js', 'jsx', 'mjs', 'cjs', 'lua', 'go', 'java', 'py'].map(
  (end) => `*.${end}`,
);
const CONFIGS = ['package.json', 'tsconfig*.json', 'jsconfig.json', 'go.mod'].map(
  (name) => `:(glob)**/${name}`,
);

/**
 * @param cache keeps what was fetched
 * @param mirror a folder with bare repositories, `owner+name/repo`, to use in place of GitHub; may be missing
 * @returns the folder with the code
 */
export function checkOut({ name, commit }, cache, mirror) {
  const folder = join(cache, `${name.replace('/', '+')}-${commit.slice(0, 8)}`);
  if (existsSync(folder)) return folder;
  // It gets its name when it is whole: half a checkout would look like code without findings.
  const part = join(cache, 'part');
  rmSync(part, { recursive: true, force: true });
  mkdirSync(part, { recursive: true });
  const copy = join(mirror ?? '', name.replace('/', '+'), 'repo');
  const repository = mirror && existsSync(copy) ? copy : join(cache, 'git');
  const env = { ...process.env, GIT_INDEX_FILE: join(cache, 'index') };
  const git = (args, input) =>
    execFileSync('git', ['--git-dir', repository, '--work-tree', part, ...args], {
      cwd: part,
      env,
      input,
      maxBuffer: 2 ** 28,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
  if (repository !== copy) {
    git(['init']);
    git(['fetch', '--depth', '1', `https://github.com/${name}`, commit]);
  }
  git(['read-tree', commit]);
  const paths = git(['ls-files', '-z', '--', ...CODE, ...CONFIGS]);
  try {
    git(['checkout-index', '-z', '--stdin'], paths);
  } catch (error) {
    // A mirror may lack large files.
    if (repository !== copy) throw error;
  }
  renameSync(part, folder);
  return folder;
}
