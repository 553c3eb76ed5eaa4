/**
 * Fails when the build lacks a name that released.txt lists. `--record` adds the names of a release to that list and never removes one.
 * `--baselines` stores the baselines that the release writes.
 *
 * Usage: npm run surface -- [--record | --baselines COMMIT] [BUILT_CHECKOUT]
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { INTERNAL } from './exports.ts';
import { isAcceptedFlag, listSurface } from './list.ts';
import { recordBaselines } from './record-baselines.ts';

const RELEASED = join(import.meta.dirname, 'released.txt');

const { values, positionals } = parseArgs({
  options: { record: { type: 'boolean' }, baselines: { type: 'string' } },
  allowPositionals: true,
});
const checkout = resolve(positionals[0] ?? join(import.meta.dirname, '../..'));
const surface = await listSurface(checkout);
const released = readFileSync(RELEASED, 'utf8').split('\n').filter(Boolean);
const lost = released.filter(
  (name) => !surface.has(name) && !surface.has(name + INTERNAL) && !isAcceptedFlag(name, checkout),
);

if (values.baselines) {
  recordBaselines(values.baselines, checkout);
} else if (values.record) {
  const promised = [...surface].filter((name) => !name.endsWith(INTERNAL));
  writeFileSync(RELEASED, `${[...new Set([...released, ...promised])].sort().join('\n')}\n`);
} else if (lost.length > 0) {
  console.error(`Released names are missing. Keep each as a deprecated alias:\n${lost.join('\n')}`);
  process.exitCode = 1;
} else {
  console.log(`All ${released.length} released names are present.`);
}
