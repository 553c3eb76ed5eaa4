/** The features that are whole processes, and the yardsticks `oxlint` and `parser`. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkCommand, root, timeNode } from '../check-timing.ts';
import type { Cost, Feature, ProjectCopy } from './copy.ts';

/** The plugin's name leads to the checkout whose packages lie beside this configuration. */
const configWith = (
  hasRules: boolean,
): string => `import parser from ${JSON.stringify(import.meta.resolve('@typescript-eslint/parser'))};
${hasRules ? "import lockproof from 'eslint-plugin-lockproof';" : ''}
export default [
  { files: ['**/*.{ts,tsx}'], languageOptions: { parser } },
  ${hasRules ? 'lockproof.configs.recommended' : ''}
];`;

function lint({ outside, folder, lintedFolder }: ProjectCopy, config: string, ...flags: string[]): Cost {
  const name = 'bench.config.mjs';
  outside.write(name, config);
  const eslint = join(root, 'node_modules/eslint/bin/eslint.js');
  return timeNode(
    [eslint, '--config', outside.at(name), '--no-inline-config', ...flags, lintedFolder],
    folder,
  );
}

export const COMMANDS: Record<string, Feature> = {
  oxlint: ({ folder }) => timeNode([join(root, 'node_modules/oxlint/bin/oxlint'), '--silent'], folder),
  check: ({ folder }, checkout) => timeNode(checkCommand(checkout), folder),
  'check FILE': ({ folder, finding }, checkout) =>
    timeNode([...checkCommand(checkout), finding.file], folder),
  'check --since': ({ folder, finding }, checkout) => {
    appendFileSync(join(folder, finding.file), '\n');
    return timeNode([...checkCommand(checkout), '--since', 'HEAD'], folder);
  },
  'check --fix': ({ folder }, checkout) => timeNode([...checkCommand(checkout), '--fix'], folder),
  init: ({ folder }, checkout) =>
    timeNode([join(checkout, 'runtime/bin/lockproof.js'), 'init', '--yes'], folder),
  parser: (copy) => lint(copy, configWith(false)),
  eslint: (copy) => lint(copy, configWith(true)),
  'eslint --fix': (copy) => lint(copy, configWith(true), '--fix'),
};
