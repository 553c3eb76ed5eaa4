/** The Redis commands of a file as they are written, including those on no analysed path. */
import type { CallExpression, Calls, NewExpression, Node, SourceCode } from '../support/types.js';
import { commandReader, type CommandSettings, type RedisCommand } from './commands.js';
import { readRuntimeCall } from './runtime-calls.js';
import { collectScripts } from './scripts.js';

export interface FileFacts {
  sourceCode: SourceCode;
  calls: readonly CallExpression[];
  /** The `new` expressions. */
  made: readonly NewExpression[];
  commands: readonly RedisCommand[];
  commandOf: ReadonlyMap<Node, RedisCommand>;
}

/** @param found all calls of the file, in the order of its text */
export function readFile(sourceCode: SourceCode, found: Calls, settings: CommandSettings): FileFacts {
  const calls = found.filter((call) => call.type === 'CallExpression');
  const readCommand = commandReader(calls, collectScripts(found), settings);
  const mentionsRuntime = sourceCode.text.includes('lockproof');
  const commands = calls.flatMap(
    (call) => (mentionsRuntime ? readRuntimeCall(call) : null) ?? readCommand(call) ?? [],
  );
  return {
    sourceCode,
    calls,
    made: found.filter((call) => call.type === 'NewExpression'),
    commands,
    commandOf: new Map(commands.map((command) => [command.call, command])),
  };
}
