/** Recognises a program that an operator runs to clear stuck locks. It holds none, so it has no token to compare. */
import { entryCallOf } from '../explore/call-stack.ts';
import type { Trace } from '../explore/trace.ts';
import { identifiersIn } from '../interpreter/facts.ts';
import type { Command } from '../models/redis/server.ts';
import { functionName, isInFinally, someOwnNode, type Node, type Program } from '../syntax.ts';

/** The file acquires nothing, and is in `scripts/`, reads its command line, or deletes the key as soon as it is run. */
export function isOperatorScript(command: Command, { context }: Trace, traces: readonly Trace[]): boolean {
  const { path, program } = context;
  if (traces.some(({ server }) => server.acquired.length > 0)) return false;
  if (/[\\/]scripts[\\/][^\\/]+$/.test(path)) return true;
  // A child process may release the lock that its parent acquired for it.
  if (command.callStack.some(isInFinally)) return false;
  const isSentAtStart = ({ commands }: Trace): boolean =>
    commands.some(
      (other) => other.site === command.site && !other.activation.background && runsAtStart(other, program),
    );
  return identifiersIn(program).has('argv') || traces.some(isSentAtStart);
}

function runsAtStart(command: Command, program: Program): boolean {
  const main = entryCallOf(command)?.fn;
  if (!main) return true;
  const isMain = (callee: Node): boolean =>
    callee === main || (callee.type === 'Identifier' && callee.name === functionName(main));
  const callsMain = (node: Node): boolean => node.type === 'CallExpression' && isMain(node.callee);
  return program.body.some(
    (statement) => statement.type.endsWith('Statement') && someOwnNode(statement, callsMain),
  );
}
