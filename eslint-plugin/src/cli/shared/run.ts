/** Runs one command: chooses the language, reads the arguments, and prints errors. */
import type { Text } from '../../support/text.ts';
import { COMMON, EXIT, Problem, readArguments, type Call, type Command, type Exit } from './command.ts';
import { commandHelp, type CommandTexts } from './help.ts';
import type { Terminal } from './terminal.ts';
import { COMMON_TEXTS, findLanguage, type CommonTexts } from './texts.ts';

export async function runCommand<Name extends string, Texts extends CommonTexts & Record<Name, CommandTexts>>(
  name: Name,
  command: Command<Texts>,
  args: readonly string[],
  session: Omit<Call<Texts>, 'paths' | 'values'>,
): Promise<Exit> {
  const { terminal, texts } = session;
  const options = { ...command.options, ...COMMON };
  const { paths, values } = readArguments(args, options, texts);
  if (values.help !== true) return command.run({ ...session, paths, values });
  terminal.say(commandHelp(name, texts[name], options, { terminal, texts }));
  return EXIT.fine;
}

/** Does the work of a command line in the language that it asks for, and turns an error into a message and an exit code. */
export async function reportErrors(
  args: readonly string[],
  terminal: Terminal,
  work: (language: keyof Text) => Promise<Exit>,
): Promise<Exit> {
  try {
    return await work(selectLanguage(args));
  } catch (error) {
    terminal.aside(`lockproof: ${describeError(error)}`);
    return EXIT.failed;
  }
}

/** Only a bug of ours gets a stack trace. */
function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const isKnown = 'syscall' in error || error instanceof Problem;
  return isKnown ? error.message : (error.stack ?? error.message);
}

/**
 * The language of `--lang`, or else that of the locale.
 *
 * @throws Problem for a missing or unknown value
 */
export function selectLanguage(args: readonly string[]): keyof Text {
  const usual = findLanguage(process.env);
  const at = args.findIndex((arg) => arg === '--lang' || arg.startsWith('--lang='));
  if (at < 0) return usual;
  const name = args[at]?.split('=')[1] ?? args[at + 1] ?? '';
  if (name === 'en') return 'en';
  if (name === 'zh' || name === 'zh-CN') return 'zh';
  const { missingValue, unknownLanguage } = COMMON_TEXTS[usual];
  throw new Problem(name === '' ? missingValue('--lang', COMMON.lang.value) : unknownLanguage(name));
}
