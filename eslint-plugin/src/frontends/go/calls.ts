/** Lowers Go calls: Redis commands first, then modelled functions, then ordinary calls. */
import { canonicalName } from './aliases.ts';
import type { Node } from '../../support/types.ts';
import { asTarget } from '../tree.ts';
import { lowerReply, lowerErrorAccessor } from './replies.ts';
import { SCRIPT_CONSTRUCTOR } from './clients.ts';
import { lowerBuilder } from './commands.ts';
import { lowerDatabaseCall } from './database.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { isContext, type GoFile } from './file.ts';
import { lowerNewMutex } from './libraries.ts';
import { lowerKnownCall, PURE_CALL } from './known-functions.ts';
import { lowerTransaction } from './transactions.ts';
import { argumentsOf, field, type Syntax } from '../syntax.ts';

export function lowerCall(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const built =
    lowerBuilder(node, file) ??
    lowerNewMutex(node, file) ??
    lowerTransaction(node, file) ??
    lowerDatabaseCall(node, file);
  if (built) return built;
  const reply = lowerReply(node, file);
  if (reply?.accessor === 'nothing') return tree.not(node, reply.value);
  if (reply) return reply.accessor === 'error' ? lowerErrorAccessor(node, reply, file) : reply.value;
  const called = field(node, 'function') ?? node;
  const args = argumentsOf(node).filter((arg) => !isContext(arg, file));
  const known = lowerScript(node, called, args, file) ?? lowerKnownCall(node, args, file);
  if (known) return known;
  const given = lowerAll(args, file);
  const made = tree.call(node, asTarget(lowerExpression(called, file)), given);
  return PURE_CALL.test(canonicalName(called, file.imports)) ? made : tree.wait(node, made);
}

/** A script object is lowered to its source. redigo takes the key count before the source, EVAL after it. */
function lowerScript(node: Syntax, called: Syntax, args: readonly Syntax[], file: GoFile): Node | null {
  const [first, second] = args;
  if (!first || !SCRIPT_CONSTRUCTOR.test(called.text)) return null;
  return second && first.type === 'int_literal'
    ? file.tree.list(node, [lowerExpression(second, file), lowerExpression(first, file)])
    : lowerExpression(first, file);
}
