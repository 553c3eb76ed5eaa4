/** Dispatches to the tools for a running Redis, and prints the general help. */
import type { Output } from './command.ts';
import { INSTALL_GUIDE, version } from './installation.ts';
import {
  EXIT,
  formatCommand,
  isPluginCommand,
  PLUGIN,
  Problem,
  reportErrors,
  rowsOf,
  runCommand,
  runProcess,
  splitArguments,
  type Command,
  type Runner,
} from './shared.ts';
import { TEXTS, type Texts } from './texts.ts';

/** In the order of the help. */
const TOOLS = {
  prove: () => import('./prove/command.ts'),
  'init-test': () => import('./init-test/command.ts'),
  ttl: () => import('./ttl/command.ts'),
  doctor: () => import('./doctor/command.ts'),
  watch: () => import('./watch/command.ts'),
} satisfies Record<string, () => Promise<{ command: Command<Texts> }>>;

const isTool = (name: string): name is keyof typeof TOOLS => Object.hasOwn(TOOLS, name);

export const run: Runner = (args, terminal, life) =>
  reportErrors(args, terminal, async (language) => {
    const texts = TEXTS[language];
    const { name, rest } = splitArguments(args);
    if (isTool(name))
      return runCommand(name, (await TOOLS[name]()).command, rest, { terminal, texts, ...life });
    if (isPluginCommand(name)) throw new Problem(texts.missingPackage(PLUGIN, INSTALL_GUIDE));
    if (name === '--help' || name === '-h') terminal.say(generalHelp({ terminal, texts }));
    else if (name === '--version') terminal.say(version);
    else throw new Problem(texts.unknownCommand(name, formatCommand('--help')));
    return EXIT.fine;
  });

export const main = (): Promise<void> => runProcess(run);

function generalHelp({ terminal, texts }: Output): string {
  const tools = Object.keys(TOOLS).filter(isTool);
  return [
    `${terminal.styled('bold', texts.usage)}: lockproof COMMAND [options]`,
    '',
    terminal.styled('bold', texts.commands),
    ...rowsOf(Object.entries(texts.pluginCommands)),
    '',
    terminal.styled('bold', texts.liveTools),
    ...rowsOf(tools.map((name) => [name, texts[name].summary])),
    '',
    texts.more(formatCommand('COMMAND', '--help')),
    texts.exits,
  ].join('\n');
}
