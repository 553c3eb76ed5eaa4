/** Turns `if (await redis.get(key)) return; await redis.set(key, …);` into one SET with NX. */
import type { LockCall } from '../../../locks/index.js';
import { isOptionalChain } from '../../../semantic/ast.js';
import { alwaysExits } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/commands.js';
import type { Draft } from '../../plan/draft.js';
import { readsOfReply, testsPresence, widenTest } from '../../../semantic/reply-uses.js';
import { spanOf, textOf } from '../../../semantic/sources.js';
import { hasSpread, identifyClient } from '../lock/client.js';
import { isPure } from '../text/purity.js';
import {
  formatCall,
  lines,
  operandText,
  prepend,
  removeStatement,
  replace,
  statementStartingWith,
  statementsIn,
} from '../text/edits.js';
import { Names } from '../text/names.js';
import { mayThrowAt, readsSharedState } from './early-reads.js';
import { writeLockOptions, spellingOf } from './options.js';
import { mayBeList } from '../lock/command-operands.js';

export function mergeCheckIntoSet({ call, command }: LockCall, check: LockCall): Draft | null {
  const [read, another] = readsOfReply(check.call);
  if (
    !command?.receiver ||
    !command.value ||
    !read ||
    another ||
    check.command?.keys.length !== 1 ||
    hasSpread(check.call) ||
    mayBeList(check.command.keys[0] ?? call) ||
    !(check.command.op === 'exists' || (check.command.op === 'get' && testsPresence(read)))
  )
    return null;
  const { node: test, isPositive: isBusy } = widenTest(read);
  const [first, branch, statement] = [
    statementStartingWith(replyNode(check.call)),
    test.parent,
    replyNode(call).parent,
  ];
  if (
    !first ||
    branch?.type !== 'IfStatement' ||
    statement?.type !== 'ExpressionStatement' ||
    statement.expression.type !== 'AwaitExpression'
  )
    return null;
  const siblings = statementsIn(first.parent) ?? [];
  const isAdjacent =
    first === branch ||
    (first.type === 'VariableDeclaration' &&
      first.declarations.length === 1 &&
      siblings[siblings.indexOf(first) + 1] === branch);
  const free = isBusy
    ? alwaysExits(branch.consequent) && !branch.alternate
      ? siblings.slice(siblings.indexOf(branch) + 1)
      : []
    : (statementsIn(branch.consequent) ?? []);
  // The SET may open a `try`, which it then leaves.
  const opened = statement.parent.parent;
  const isFirstInTry =
    opened?.type === 'TryStatement' && opened.block.body[0] === statement && opened.block.body.length > 1;
  const position = free.indexOf(isFirstInTry ? opened : statement);
  const moved = free.slice(0, position);
  if (
    !isAdjacent ||
    position < 0 ||
    !moved.every((node) => isBusy && node.type === 'VariableDeclaration' && isPure(node))
  )
    return null;
  const { library, certainty } = identifyClient(command);
  const spelling = library && certainty === 'traced' ? spellingOf(library) : undefined;
  const { options, keys } = command;
  const { ttl } = options;
  if (
    !spelling ||
    !ttl ||
    ttl.unit === 'unix' ||
    options.hidden ||
    options.xx ||
    options.get ||
    isOptionalChain(call)
  )
    return null;
  const name = new Names().declare(branch.parent, 'acquired');
  const head = `const ${name} = await `;
  const args = [
    ...keys.map(textOf),
    textOf(command.value),
    ...writeLockOptions(call, spelling, ttl.unit === 's' ? 'EX' : 'PX', ttl.node),
  ];
  const code = lines(
    ...moved.map(textOf),
    `${head}${formatCall(first, head, `${operandText(command.receiver)}.set`, args)};`,
  );
  // An error of the SET or of its operands no longer reaches the handler, and a refused request now evaluates the operands too.
  const leavesHandler = isFirstInTry && !!opened.handler;
  const mayThrow = [...moved, ...call.arguments].some((code) => mayThrowAt(code, check.call));
  return {
    title: 'addNx',
    caveats:
      leavesHandler || mayThrow || moved.some(readsSharedState)
        ? [{ change: 'behaviour', at: spanOf(call) }]
        : [],
    edits: [
      first === branch ? prepend(branch, lines(code, '')) : replace(first, code),
      replace(test, isBusy ? `!${name}` : name),
      ...[...moved, statement].map((node) => removeStatement(node)),
    ],
  };
}
