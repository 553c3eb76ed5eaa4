/** How the CPU time of `lockproof check` grows with ten times the files, lines or locks, under a 512 MB heap. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkCommand, root, timeNode, withTemporaryFolder } from './check-timing.ts';

const MAX_RATIO = 12;
const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

const repeat = (count: number, create: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => create(index));

const lock = (index: number): string => `export async function job${index}(id, work) {
  const key = 'job${index}x:lock:' + id;
  if (!(await redis.set(key, 'busy', 'PX', 8000, 'NX'))) return;
  try {
    await work(id);
  } finally {
    await redis.del(key);
  }
}
`;
const filler = (index: number): string => `export const price${index} = (item) => item.cost * ${index};\n`;

const locksInOneFile = (size: number): string[] => [CLIENT + repeat(size, lock).join('')];

const DIMENSIONS = {
  files: { size: 200, create: (size: number) => repeat(size, (index) => CLIENT + lock(index)) },
  lines: { size: 4000, create: (size: number) => [CLIENT + lock(0) + repeat(size, filler).join('')] },
  'locks per file': { size: 10, create: locksInOneFile },
  'locks per large file': { size: 100, create: locksInOneFile },
};

/** A run that misses locks would look fast, so it is an error. */
const measure = (sources: readonly string[]): number =>
  withTemporaryFolder((folder) => {
    for (const [index, text] of sources.entries()) writeFileSync(join(folder, `job${index}.mjs`), text);
    const { cpu, stdout } = timeNode(['--max-old-space-size=512', ...checkCommand(root), '--json'], folder);
    const { wrong } = (JSON.parse(stdout) as { summary: { wrong: number } }).summary;
    const expected = sources.join('').match(/'NX'/g)?.length ?? 0;
    if (wrong !== expected) throw new Error(`Found ${wrong} of ${expected} wrong locks.`);
    return cpu;
  });

for (const [name, { size, create }] of Object.entries(DIMENSIONS)) {
  const [small, large] = [measure(create(size)), measure(create(10 * size))];
  console.log(
    `${size} → ${10 * size} ${name}: ${small.toFixed(2)} → ${large.toFixed(2)} s CPU, ${(large / small).toFixed(1)} times`,
  );
  if (large / small > MAX_RATIO) process.exitCode = 1;
}
