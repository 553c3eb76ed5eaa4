/** `npm run build -- [STAGE]`: builds what has changed, and stops after the given stage. */
import { ROOT, STAGES } from './stages.ts';
import { updateStages } from './update.ts';

const names = STAGES.map(({ name }) => name);
const last = process.argv[2];
const count = last === undefined ? names.length : names.indexOf(last) + 1;
if (count === 0) {
  console.error(`Usage: npm run build -- [STAGE]\nSTAGE is one of: ${names.join(', ')}`);
  process.exit(2);
}

try {
  const built = updateStages(ROOT, STAGES.slice(0, count));
  if (process.env.npm_config_loglevel !== 'silent')
    console.error(built.length > 0 ? `Built: ${built.join(', ')}` : 'The build is up to date.');
} catch (error) {
  console.error(`The build failed. ${(error as Error).message}`);
  process.exitCode = 1;
}
