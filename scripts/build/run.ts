/** `npm run build -- [STAGE…]`: builds what has changed in the given stages, and in those that they need. */
import { ROOT, STAGES } from './stages.ts';
import { updateStages } from './update.ts';

const names = STAGES.map(({ name }) => name);
const wanted = new Set(process.argv.length > 2 ? process.argv.slice(2) : names);
if (!wanted.isSubsetOf(new Set(names))) {
  console.error(`Usage: npm run build -- [STAGE…]\nSTAGE is one of: ${names.join(', ')}`);
  process.exit(2);
}
for (const { name, needs } of STAGES.toReversed()) if (needs && wanted.has(name)) wanted.add(needs);

try {
  const built = updateStages(
    ROOT,
    STAGES.filter(({ name }) => wanted.has(name)),
  );
  if (process.env.npm_config_loglevel !== 'silent')
    console.error(built.length > 0 ? `Built: ${built.join(', ')}` : 'The build is up to date.');
} catch (error) {
  console.error(`The build failed. ${(error as Error).message}`);
  process.exitCode = 1;
}
