/** Generates the help from a command's options and its message catalog. */
import { formatCommand } from './invocation.ts';
import type { Options } from './command.ts';
import { rowsOf, type Terminal } from './terminal.ts';
import { COMMAND_NAMES, LIVE_TOOL_NAMES, type CommandName, type Texts } from './texts/index.ts';

export function generalHelp(texts: Texts, terminal: Terminal): string {
  return [
    `${terminal.styled('bold', texts.usage)}: lockproof COMMAND [options]`,
    '',
    terminal.styled('bold', texts.commands),
    ...rowsOf(COMMAND_NAMES.map((name) => [name, texts[name].summary])),
    '',
    terminal.styled('bold', texts.liveTools),
    ...rowsOf(LIVE_TOOL_NAMES.map((name) => [name, texts[name].summary])),
    '',
    texts.more(formatCommand('COMMAND', '--help')),
    texts.exits,
  ].join('\n');
}

export function commandHelp(name: CommandName, options: Options, texts: Texts, terminal: Terminal): string {
  const { summary, usage, about, options: own, examples } = texts[name];
  const described: Readonly<Record<string, string>> = { ...texts.common, ...own };
  const rows = Object.entries(options)
    .filter(([, { deprecated }]) => !deprecated)
    .map(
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
