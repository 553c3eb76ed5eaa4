/** Calls: of Redis clients, of methods that everybody knows, of the class around, and all others. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { placeIn } from '../tree.js';
import { MAKES_SCRIPT } from './clients.js';
import { optionWords, sending } from './commands.js';
import { expression } from './expressions.js';
import { isOfProject, nameOfCalled, type JavaFile } from './file.js';
import { libraryCall } from './locks.js';
import { knownCall, takesNoTime } from './known-methods.js';
import { argumentsOf, field } from '../syntax.js';

export function call(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const args = argumentsOf(node);
  const on = field(node, 'object');
  const name = field(node, 'name')?.text ?? '';
  const path = on ? `${on.text}.${name}` : name;
  if (args[0] && MAKES_SCRIPT.test(path)) return expression(args[0], file);
  const known =
    libraryCall(node, file) ??
    optionWords(node, file) ??
    sending(node, file) ??
    (isOwn(node, file) ? null : knownCall(node, file));
  if (known) return known;
  const callee = on
    ? tree.member(node, placeIn(expression(on, file)), nameOfCalled(node, ownerOf(on, file), file))
    : own(node, name, file);
  const made = tree.call(
    node,
    callee,
    args.map((arg) => expression(arg, file)),
  );
  // What can be read waits for its answer, whatever it is called: `RedisUtil.setNx(…)`, `locks.getLock(…)`.
  const isAtOnce = takesNoTime(path) && !isOwn(node, file) && !(on && isOfProject(on, name, file));
  return isAtOnce ? made : tree.wait(node, made);
}

/** Does a class of this file have the method that is called? */
function isOwn(call: Syntax, file: JavaFile): boolean {
  const on = field(call, 'object');
  const holder = on ? ownerOf(on, file) : file.owner;
  return holder?.methods.has(field(call, 'name')?.text ?? '') ?? false;
}

/** The class of what a method is called on, where this file has it. */
const ownerOf = (on: Syntax, { classes, owner, typeOf }: JavaFile) =>
  on.type === 'this' ? owner : (classes.get(typeOf.get(on.text) ?? on.text) ?? null);

/** A method without an object is one of the class around, or of one around that. */
function own(at: Syntax, name: string, file: JavaFile): Node {
  const { tree, owner, classes } = file;
  const holder =
    owner?.methods.has(name) || owner?.components.includes(name)
      ? owner
      : [...classes.values()].find(({ methods }) => methods.get(name)?.isStatic);
  if (!holder) return tree.name(at, name);
  const on = holder.methods.get(name)?.isStatic
    ? tree.name(at, holder.name)
    : tree.make(at, 'ThisExpression');
  return tree.member(at, on, nameOfCalled(at, holder, file));
}
