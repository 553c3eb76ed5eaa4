/** The Redis commands of a file as they are written, including those on no analysed path. */
import { commandSpec } from 'lockproof-engine/commands';
import type { CallExpression, Calls, NewExpression, Node, SourceCode } from '../support/types.js';
import { calledOn, calleeName } from './ast.js';
import { commandName, commandReader, type CommandSettings, type RedisCommand } from './commands.js';
import { valuesOf } from './definitions.js';
import { readRuntimeCall } from './runtime-calls.js';
import { collectScripts } from './scripts.js';
import { findFile, importsReach, textOf } from './sources.js';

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
  const own = calls.map((call) => (mentionsRuntime ? readRuntimeCall(call) : null) ?? readCommand(call));
  const clients = new Set(own.flatMap((command) => (command?.receiver ? textOf(command.receiver) : [])));
  const commands = calls.flatMap(
    (call, index) => own[index] ?? readImportedCustomCommand(call, clients, settings) ?? [],
  );
  return {
    sourceCode,
    calls,
    made: found.filter((call) => call.type === 'NewExpression'),
    commands,
    commandOf: new Map(commands.map((command) => [command.call, command])),
  };
}

/**
 * A command that is defined in the file that creates the client.
 * @param clients the receivers of this file's other commands; following every receiver would parse every import
 */
function readImportedCustomCommand(
  call: CallExpression,
  clients: ReadonlySet<string>,
  settings: CommandSettings,
): RedisCommand | null {
  const receiver = clients.size > 0 ? calledOn(call) : null;
  if (!receiver || !clients.has(textOf(receiver)) || commandSpec(commandName(calleeName(call) ?? '')))
    return null;
  const [client, another] = valuesOf(receiver, importsReach(call));
  const home = client?.kind === 'package' && client.node && !another ? findFile(client.node) : null;
  const command = home && commandReader([call], collectScripts(home.calls), settings)(call);
  // The script's text has no place in this file, so findings stand at the call.
  return command && { ...command, script: command.script && { ...command.script, node: call } };
}
