/**
 * `npm run bench -- lint [--checkouts FOLDER] [PROJECT…]`
 *
 * The CPU time of ESLint with the `ci` preset over that of ESLint with the parser alone, on large projects with locks. It
 * prints no fixes, as in CI. PROJECT is a folder, or part of a large project's name.
 */
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from '../../scripts/median.mjs';
import { root, timeNode, withTemporaryFolder, type Timing } from './check-timing.ts';
import { arePaths, CHECKOUTS_OPTION, checkOutProjects } from './large-projects.ts';

const { values, positionals } = parseArgs({
  options: { checkouts: CHECKOUTS_OPTION },
  allowPositionals: true,
});

const importFrom = (name: string): string => JSON.stringify(import.meta.resolve(name));

const configWith = (
  hasRules: boolean,
): string => `import parser from ${importFrom('@typescript-eslint/parser')};
${hasRules ? `import lockproof from ${importFrom('eslint-plugin-lockproof')};` : ''}
export default [
  { files: ['**/*.{ts,tsx}'], languageOptions: { parser } },
  ${hasRules ? 'lockproof.configs.ci' : ''}
];`;

const describe = ({ cpu, megabytes }: Timing): string =>
  `CPU ${cpu.toFixed(1)} s, ${megabytes.toFixed(0)} MB`;

const projects = arePaths(positionals)
  ? positionals.map((folder) => ({ folder, lint: '.' }))
  : checkOutProjects(values.checkouts, positionals);

const ratios = projects.map(({ folder, lint }) => {
  const lintWith = (hasRules: boolean, cache?: string): Timing =>
    withTemporaryFolder((temporary) => {
      const config = join(temporary, 'eslint.config.mjs');
      writeFileSync(config, configWith(hasRules));
      const eslint = join(root, 'node_modules/eslint/bin/eslint.js');
      return timeNode([eslint, '--config', config, '--no-inline-config', lint], folder, cache);
    });
  const without = lintWith(false);
  const [withRules, warm] = withTemporaryFolder(
    (cache) => [lintWith(true, cache), lintWith(true, cache)] as const,
  );
  console.log(
    `${describe(without)}\t${describe(withRules)} with the rules\t${describe(warm)} with their cache\t${basename(folder)}`,
  );
  return withRules.cpu / without.cpu;
});

console.log(
  `with the rules / without: median ${median(ratios).toFixed(2)}, most ${Math.max(...ratios).toFixed(2)}`,
);
