/** Dispatches to a command, and prints its errors. */
import type { ConfigError } from 'eslint-plugin-lockproof/project';
import { languageOf } from 'eslint-plugin-lockproof/text';
import { COMMON, EXIT, Problem, readArguments, type Command, type Life } from './command.ts';
import { version } from './installation.ts';
import { commandHelp, generalHelp } from './help.ts';
import { formatCommand } from './invocation.ts';
import type { Terminal } from './terminal.ts';
import { LANGUAGES, textsFor, type CommandName, type Texts } from './texts/index.ts';

const COMMANDS: Readonly<Record<CommandName, () => Promise<{ command: Command }>>> = {
  init: () => import('./init/command.ts'),
  check: () => import('./check/command.ts'),
  explain: () => import('./explain/command.ts'),
  report: () => import('./report/command.ts'),
  prove: () => import('./prove/command.ts'),
  'init-test': () => import('./init-test/command.ts'),
  ttl: () => import('./ttl/command.ts'),
  doctor: () => import('./doctor/command.ts'),
  watch: () => import('./watch/command.ts'),
};

const isCommand = (name: string): name is CommandName => Object.hasOwn(COMMANDS, name);

/**
 * Runs `lockproof` with these arguments, in the folder and the environment of this process.
 *
 * @returns the exit code
 */
export async function run(args: readonly string[], terminal: Terminal, life: Life): Promise<number> {
  // `--lang` may precede the command.
  const start = args[0] === '--lang' ? 2 : args[0]?.startsWith('--lang=') ? 1 : 0;
  const [name = '--help', ...rest] = args.slice(start);
  let texts = textsFor(process.env);
  try {
    texts = selectTexts(args, texts);
    if (name === '--help' || name === '-h') {
      terminal.say(generalHelp(texts, terminal));
      return EXIT.fine;
    }
    if (name === '--version') {
      terminal.say(version);
      return EXIT.fine;
    }
    if (!isCommand(name)) throw new Problem(texts.unknownCommand(name, formatCommand('--help')));
    const { command } = await COMMANDS[name]();
    // The help lists the common options last, but a command's own declaration of one wins.
    const options = { ...command.options, ...COMMON, ...command.options };
    const { paths, values } = readArguments(rest, options, texts);
    if (values.help === true) {
      terminal.say(commandHelp(name, options, texts, terminal));
      return EXIT.fine;
    }
    return await command.run({ paths, values, terminal, texts, ...life });
  } catch (error) {
    terminal.aside(`lockproof: ${describeError(error, texts)}`);
    return EXIT.failed;
  }
}

/** Only a bug of ours gets a stack trace. */
function describeError(error: unknown, texts: Texts): string {
  if (!(error instanceof Error)) return String(error);
  // ConfigError is matched by name, because its class lives in the lazily loaded plugin.
  if (error.name === 'ConfigError')
    return (error as Error & Pick<ConfigError, 'text'>).text[languageOf(texts.language)];
  const isKnown = 'syscall' in error || error instanceof Problem;
  return isKnown ? error.message : (error.stack ?? error.message);
}

export function selectTexts(args: readonly string[], usual: Texts): Texts {
  const at = args.findIndex((arg) => arg === '--lang' || arg.startsWith('--lang='));
  if (at < 0) return usual;
  const name = args[at]?.split('=')[1] ?? args[at + 1] ?? '';
  if (name === '') throw new Problem(usual.missingValue('--lang', COMMON.lang.value));
  const tag = name === 'zh' ? 'zh-CN' : name;
  const texts = Object.hasOwn(LANGUAGES, tag) ? LANGUAGES[tag] : undefined;
  if (!texts) throw new Problem(usual.unknownLanguage(name));
  return texts;
}
