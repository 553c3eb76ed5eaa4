/** Generates the help from a command's options and its message catalog. */
import type { Call, Options } from './command.ts';
import { rowsOf } from './terminal.ts';

export interface CommandTexts {
  readonly summary: string;
  readonly usage: string;
  readonly about: string;
  readonly options: Readonly<Record<string, string>>;
  readonly examples: readonly string[];
}

export function commandHelp(
  name: string,
  { summary, usage, about, options: own, examples }: CommandTexts,
  options: Options,
  { terminal, texts }: Pick<Call, 'terminal' | 'texts'>,
): string {
  const described: Readonly<Record<string, string>> = { ...texts.common, ...own };
  const rows = Object.entries(options).map(
    ([option, { value }]) => [`--${option}${value ? ` ${value}` : ''}`, described[option] ?? ''] as const,
  );
  return [
    `lockproof ${name}: ${summary}`,
    '',
    `${terminal.styled('bold', texts.usage)}: ${usage}`,
    about,
    '',
    terminal.styled('bold', texts.options),
    ...rowsOf(rows),
    '',
    terminal.styled('bold', texts.examples),
    ...examples.map((example) => `  ${example}`),
    '',
    texts.exits,
  ].join('\n');
}
