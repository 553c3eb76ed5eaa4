/** The Redis commands of a file as they are written, including those on no analysed path. */
import { tracked } from 'lockproof-engine/caches';
import { commandSpec } from 'lockproof-engine/commands';
import { untracked } from 'lockproof-engine/reads';
import { defineScan, registerScan } from 'lockproof-engine/scans';
import { calledName } from 'lockproof-engine/syntax';
import type { CallExpression, Node, Program, SourceCode } from '../../support/types.ts';
import { calledOn, calleeName } from '../syntax/ast.ts';
import { commandName, commandReader, type RedisCommand } from './commands.ts';
import { valuesOf } from '../resolution/definitions.ts';
import { readRuntimeCall } from './runtime-calls.ts';
import { collectScripts } from './scripts.ts';
import { fileOf, findFile, importsReach, textOf, type SourceFile } from '../sources.ts';

interface Commands {
  commands: readonly RedisCommand[];
  commandOf: ReadonlyMap<Node, RedisCommand>;
}

export interface FileFacts extends Commands {
  sourceCode: SourceCode;
  /** Reading this list makes a cached result depend on the whole file. */
  readonly calls: readonly CallExpression[];
}

const scanCommands = registerScan('commands', (program: Program) => readCommands(fileOf(program)));

const listCalls = tracked(({ calls }: SourceFile) => calls.filter((call) => call.type === 'CallExpression'));

/** Returns a function that gives the facts, and records their use. */
export function collectFileFacts(file: SourceFile): () => FileFacts {
  const commands = scanCommands(file.sourceCode.ast, '');
  const facts = {
    sourceCode: file.sourceCode,
    ...untracked(commands),
    get calls() {
      return listCalls(file);
    },
  };
  return () => {
    commands();
    return facts;
  };
}

/** The calls of a file, by the name of the function or method. */
export const callsByName: (program: Program) => ReadonlyMap<string, readonly CallExpression[]> = defineScan(
  'calls',
  (program: Program) => Map.groupBy(listCalls(fileOf(program)), calledName),
);

const scriptsIn = defineScan('scripts', (program: Program) => collectScripts(fileOf(program).calls));

function readCommands(file: SourceFile): Commands {
  const { sourceCode, calls: found, settings } = file;
  const calls = listCalls(file);
  const readCommand = commandReader(calls, collectScripts(found), settings);
  const mentionsRuntime = sourceCode.text.includes('lockproof');
  const own = calls.map((call) => (mentionsRuntime ? readRuntimeCall(call) : null) ?? readCommand(call));
  const clients = new Set(own.flatMap((command) => (command?.receiver ? textOf(command.receiver) : [])));
  const commands = calls.flatMap(
    (call, index) => own[index] ?? readImportedCustomCommand(call, clients) ?? [],
  );
  return { commands, commandOf: new Map(commands.map((command) => [command.call, command])) };
}

/**
 * A command that is defined in the file that creates the client.
 * @param clients the receivers of this file's other commands; following every receiver would parse every import
 */
function readImportedCustomCommand(call: CallExpression, clients: ReadonlySet<string>): RedisCommand | null {
  const receiver = clients.size > 0 ? calledOn(call) : null;
  if (!receiver || !clients.has(textOf(receiver)) || commandSpec(commandName(calleeName(call) ?? '')))
    return null;
  const [client, another] = valuesOf(receiver, importsReach(call));
  const home = client?.kind === 'package' && client.node && !another ? findFile(client.node) : null;
  const command = home && commandReader([call], scriptsIn(home.sourceCode.ast), fileOf(call).settings)(call);
  // The script's text has no place in this file, so findings stand at the call.
  return command && { ...command, script: command.script && { ...command.script, node: call } };
}
