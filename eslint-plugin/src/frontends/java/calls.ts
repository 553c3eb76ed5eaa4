/** Lowers Java calls: Redis commands first, then modelled methods, then ordinary calls. */
import type { Node } from '../../support/types.ts';
import { asTarget } from '../tree.ts';
import { SCRIPT_CONSTRUCTOR } from './clients.ts';
import { lowerOptions, lowerCommand } from './commands.ts';
import { lowerTransactionTemplate } from './database.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { isProjectMethod, nameOfCalled, type JavaFile } from './file.ts';
import { lowerLibraryCall } from './locks.ts';
import { lowerKnownCall, PURE_CALL } from './known-methods.ts';
import { lowerThreadStart } from './threads.ts';
import { argumentsOf, field, fieldText, type Syntax } from '../syntax.ts';

export function lowerCall(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const args = argumentsOf(node);
  const on = field(node, 'object');
  const name = fieldText(node, 'name');
  const path = on ? `${on.text}.${name}` : name;
  if (args[0] && SCRIPT_CONSTRUCTOR.test(path)) return lowerExpression(args[0], file);
  const known =
    lowerLibraryCall(node, file) ??
    lowerTransactionTemplate(node, file) ??
    lowerThreadStart(node, file) ??
    lowerOptions(node, file) ??
    lowerCommand(node, file) ??
    (isOwn(node, file) ? null : lowerKnownCall(node, file));
  if (known) return known;
  const callee = on
    ? tree.member(node, asTarget(lowerExpression(on, file)), nameOfCalled(node, ownerOf(on, file), file))
    : lowerUnqualifiedCallee(node, name, file);
  const made = tree.call(node, callee, lowerAll(args, file));
  // Project methods are always awaited, even if their names look pure: `RedisUtil.setNx(…)`.
  const isPure = PURE_CALL.test(path) && !isOwn(node, file) && !(on && isProjectMethod(on, name, file));
  return isPure ? made : tree.wait(node, made);
}

/** True if a class of this file defines the called method. */
function isOwn(call: Syntax, file: JavaFile): boolean {
  const on = field(call, 'object');
  const holder = on ? ownerOf(on, file) : file.owner;
  return holder?.methods.has(fieldText(call, 'name')) ?? false;
}

/** The receiver's class, if this file declares it. */
const ownerOf = (on: Syntax, { classes, owner, typeOf }: JavaFile) =>
  on.type === 'this' ? owner : (classes.get(typeOf.get(on.text) ?? on.text) ?? null);

/** An unqualified method belongs to the enclosing class or an outer one. */
function lowerUnqualifiedCallee(at: Syntax, name: string, file: JavaFile): Node {
  const { tree, owner, classes } = file;
  const holder =
    owner?.methods.has(name) || owner?.components.includes(name)
      ? owner
      : [...classes.values()].find(({ methods }) => methods.get(name)?.isStatic);
  if (!holder) return tree.name(at, name);
  const on = holder.methods.get(name)?.isStatic ? tree.name(at, holder.name) : tree.self(at);
  return tree.member(at, on, nameOfCalled(at, holder, file));
}
