/** The interface of a command, and argument parsing. */
import { parseArgs } from 'node:util';
import type { Terminal } from './terminal.ts';
import type { CommonTexts } from './texts.ts';

interface Option {
  type: 'string' | 'boolean';
  /** The value's placeholder in the help, such as `FILE`. */
  value?: string;
  /** A one-letter alias. */
  short?: string;
  /** It may be given more than once. */
  multiple?: boolean;
}

export type Options = Readonly<Record<string, Option>>;

interface ValueOf {
  boolean: boolean;
  string: string;
}

type Values<O extends Options> = {
  readonly [Name in keyof O]?:
    (O[Name] extends { multiple: true } ? ValueOf[O[Name]['type']][] : ValueOf[O[Name]['type']]) | undefined;
};

/** `failed` means that the command could not finish its job. */
export const EXIT = { fine: 0, found: 1, failed: 2 } as const;
export type Exit = (typeof EXIT)[keyof typeof EXIT];

/** Hooks into the end of the process. Until a command uses one, a signal kills it at once, even in synchronous work. */
export interface Life {
  /** Registers a clean-up. They run in reverse order, however the command ends. */
  readonly atEnd: (undo: () => unknown) => void;
  /** Resolves at Ctrl-C or SIGTERM. A command that calls it must then end by itself. */
  readonly untilStopped: () => Promise<void>;
  /** A signal ends the process only where `work` awaits, or after it. `undo` runs if that leaves the work unfinished. */
  readonly withSignalsDeferred: <Result>(
    work: () => Promise<Result> | Result,
    undo?: () => void,
  ) => Promise<Result>;
}

/** The plugin and the runtime each have their own `Texts`. */
export interface Call<Texts = CommonTexts, O extends Options = Options> extends Life {
  readonly paths: readonly string[];
  readonly values: Values<O>;
  readonly terminal: Terminal;
  readonly texts: Texts;
}

export interface Command<Texts> {
  readonly options: Options;
  run(call: Call<Texts>): Exit | Promise<Exit>;
}

/** Returns the `defineCommand` of one package. Its `run` receives the parsed values of `options`. */
export const commandDefiner =
  <Texts>() =>
  <const O extends Options>(
    options: O,
    run: (call: Call<Texts, O>) => Exit | Promise<Exit>,
  ): Command<Texts> => ({
    options,
    run,
  });

/** Runs `lockproof` with these arguments, in the folder and the environment of this process. */
export type Runner = (args: readonly string[], terminal: Terminal, life: Life) => Promise<Exit>;

/** The options of every command. */
export const COMMON = {
  json: { type: 'boolean' },
  lang: { type: 'string', value: 'en|zh-CN' },
  help: { type: 'boolean', short: 'h' },
} as const satisfies Options;

/** An expected failure. It is printed without a stack trace, so its message names the cause and the remedy. */
export class Problem extends Error {
  override name = 'Problem';
}

/** @throws Problem for more positional arguments than a command reads */
export function limitArguments({ paths, texts }: Pick<Call, 'paths' | 'texts'>, limit: number): void {
  const extra = paths[limit];
  if (extra !== undefined) throw new Problem(texts.extraArgument(extra));
}

type Arguments = Pick<Call, 'paths' | 'values'>;

/** @throws Problem for an option that is not known or has no value */
export function readArguments(args: readonly string[], options: Options, texts: CommonTexts): Arguments {
  const { values, positionals, tokens } = parseArgs({
    args: [...args],
    options,
    allowPositionals: true,
    strict: false,
    tokens: true,
  });
  for (const token of tokens) {
    if (token.kind !== 'option') continue;
    const option = Object.hasOwn(options, token.name) ? options[token.name] : undefined;
    if (!option) throw new Problem(texts.unknownOption(token.rawName));
    // Another option in the value's position means that the value is missing.
    const value = token.inlineValue === false && token.value.startsWith('--') ? '' : token.value;
    if (option.type === 'string' && !value) {
      throw new Problem(texts.missingValue(token.rawName, option.value ?? ''));
    }
    if (option.type === 'boolean' && token.value !== undefined) {
      throw new Problem(texts.needlessValue(token.rawName));
    }
  }
  return { paths: positionals, values };
}
