/**
 * Builds the repository when npm installs it from a git URL. npm also runs `prepare` after an install in a checkout, where the
 * command that follows builds anyway. pnpm and Yarn build a git dependency through `prepack`.
 */
import { execSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { join, sep } from 'node:path';

const root = join(import.meta.dirname, '..');
const invokedFrom = realpathSync(process.env.INIT_CWD ?? root);

if (!join(invokedFrom, sep).startsWith(join(root, sep))) {
  execSync('npm run prepack', { cwd: root, stdio: 'inherit' });
}
