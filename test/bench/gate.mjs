// Fails when the rules of `recommended` cost more than LIMIT of the parse time, on packages that `npm ci` has installed.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median } from '../../scripts/median.mjs';
import { LIMIT, measured, ruleRatio } from './measure.mjs';

const CORPUS = ['redis-5/node_modules/@redis/client', 'ioredis-5', 'eslint/lib'];
const ROUNDS = 5;

const folders = CORPUS.map((name) => join(import.meta.dirname, '../../node_modules', name));
const rounds = [];
while (rounds.length < ROUNDS) {
  // The default folder has the stored analysis of this repository, which is no part of the corpus.
  process.env.LOCKPROOF_CACHE_DIR = mkdtempSync(join(tmpdir(), 'lockproof-gate-'));
  rounds.push(await measured('lint-one.mjs', ['lockproof', ...folders]));
  rmSync(process.env.LOCKPROOF_CACHE_DIR, { recursive: true });
}
const [times] = rounds;
const ratio = median(rounds.map(ruleRatio));
console.log(`${CORPUS.join(', ')}: ${times.files} files, ${times.lines} lines`);
console.log(`rules/parse ${ratio.toFixed(4)}`);
if (ratio > LIMIT) {
  console.error(`the rules of recommended cost more than ${LIMIT} of the parse time`);
  process.exit(1);
}
