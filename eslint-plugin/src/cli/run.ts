/** Dispatches to the commands that need the analyser. */
import { ConfigError } from '../workspace/errors.ts';
import { Problem, type Command, type Runner } from './shared/command.ts';
import { isPluginCommand, splitArguments, type PluginCommand } from './shared/commands.ts';
import { formatCommand } from './shared/invocation.ts';
import { reportErrors, runCommand } from './shared/run.ts';
import { TEXTS, type Texts } from './texts.ts';

const COMMANDS: Readonly<Record<PluginCommand, () => Promise<{ command: Command<Texts> }>>> = {
  init: () => import('./init/command.ts'),
  check: () => import('./check/command.ts'),
  explain: () => import('./explain/command.ts'),
  report: () => import('./report/command.ts'),
};

export const run: Runner = (args, terminal, life) =>
  reportErrors(args, terminal, async (language) => {
    const texts = TEXTS[language];
    const { name, rest } = splitArguments(args);
    if (!isPluginCommand(name)) throw new Problem(texts.unknownCommand(name, formatCommand('--help')));
    const { command } = await COMMANDS[name]();
    try {
      return await runCommand(name, command, rest, { terminal, texts, ...life });
    } catch (error) {
      throw error instanceof ConfigError ? new Problem(error.text[language]) : error;
    }
  });
