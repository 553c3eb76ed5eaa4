/**
 * Names the value that a release or a renewal has to compare. No run verifies a repair, so this gives up unless the code shows that value
 * at the command. The only value that it replaces is a literal which nothing reads.
 */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { isSharedState } from '../../project/description/sites/shared-state.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import { nodesIn } from '../../semantic/sources.ts';
import { calleeName, functionOf } from '../../semantic/syntax/ast.ts';
import { inputOf } from '../../semantic/syntax/inputs.ts';
import { firstCommonStatement } from '../../semantic/syntax/statements.ts';
import { bindingOf, isReassigned } from '../../semantic/syntax/variables.ts';
import { hasType, mayHaveType } from '../../semantic/types/infer.ts';
import type { Node } from '../../support/types.ts';
import { listValueUses } from './replies.ts';
import { findStoredOwner, type Site } from './sites.ts';
import { giveUp } from './step.ts';
import { copyOf, insert, isInScopeAt, isSpelledAlike } from './syntax.ts';
import { STEPS } from './texts.ts';
import type { StepWriter } from './writer.ts';

export interface Owner {
  /** An expression for the text that Redis compares. */
  readonly code: string;
  /** The field of a stored JSON record that holds it. */
  readonly field: string | null;
}

/** True for an expression that has the same value when it is written again, such as `user.id` or `String(id)`. */
const isRepeatable = (expression: Node): boolean =>
  nodesIn(expression).every((node) => {
    if (node.type === 'CallExpression') return ['String', 'toString'].includes(calleeName(node) ?? '');
    const variable = bindingOf(node);
    const mayChange = (!!variable && isReassigned(variable)) || isSharedState(node);
    return !mayChange && !['AwaitExpression', 'NewExpression', 'UpdateExpression'].includes(node.type);
  });

export function quoteOwner(owner: Node, field: string | null, command: Node): Owner {
  if (!isRepeatable(owner) || !isInScopeAt(owner, command) || mayHaveType(owner, 'bytes', 'object'))
    giveUp('an owner that cannot be written again');
  if (field !== null && !/^[a-z_]\w*$/i.test(field)) giveUp('a field that Lua cannot name');
  return { code: hasType(owner, 'string') ? copyOf(owner) : `String(${copyOf(owner)})`, field };
}

/** The owner that every acquire stores. */
export function quoteStoredOwner(acquires: readonly Site[], command: Node): Owner {
  const [owner = null, ...others] = acquires.map(findStoredOwner);
  const isSame = (other: Node | null): boolean =>
    !!other && isSpelledAlike(other, owner) && isInScopeAt(other, command);
  if (!owner || !others.every(isSame)) giveUp('several owners');
  return quoteOwner(owner, acquires[0]?.record.stored?.ownerField ?? null, command);
}

/** Declares a token for a request that stores a literal, and that sends all commands itself. */
export function declareToken(writer: StepWriter, acquires: readonly Site[], later: readonly Site[]): Owner {
  const [acquire, another] = acquires;
  if (!acquire?.value || another || inputOf(acquire.value) || resolve(acquire.value).type !== 'Literal')
    giveUp('a computed value');
  const { call, value } = acquire;
  // With the option GET, the reply is the holder's value.
  if (
    acquire.record.name === 'set' &&
    listValueUses(call).some(({ operand }) => isSpelledAlike(operand, value))
  )
    giveUp('a reply that is compared with the value');
  const request = functionOf(call);
  let statement = firstCommonStatement([call, ...later.map((site) => site.call)]);
  if (!request || !statement || later.length === 0 || !contains(request.body, statement))
    giveUp('a command in another function');
  // The declaration leaves each `try`, whose `catch` and `finally` may need it too.
  for (const outer of ancestorsOf(statement)) {
    if (outer.type === 'TryStatement') statement = outer;
    else if (outer.type !== 'BlockStatement') break;
  }
  const code = writer.names.declare(statement.parent ?? statement, 'token', 'lockToken');
  const declaration = `const ${code} = ${writer.randomToken(call)};\n`;
  writer.write(insert(call, statement.range[0], declaration), STEPS.createToken);
  return { code, field: null };
}
