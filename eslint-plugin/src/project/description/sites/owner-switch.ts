/**
 * Finds the argument with which a caller turns a release's owner check off. That release is a forced one, whatever the argument is
 * called, so it must not come to compare the owner. In both functions it is `strict`:
 *
 *     if (!strict) return redis.del(key);             if (strict && (await redis.get(key)) !== id) return;
 *     return redis.eval(RELEASE, 1, key, id);         await redis.del(key);
 *
 * An optional token is no such switch, because the check reads it.
 */
import { ancestorsInFunction, contains, isOfType } from 'lockproof-engine/syntax';
import { conditionsAround, isEquality, type Condition } from '../../../semantic/flow/reply-uses.ts';
import { isEmptyValue, targetOf } from '../../../semantic/resolution/definitions.ts';
import { soleValueOf } from '../../../semantic/resolution/values.ts';
import { fileOf, nodesIn } from '../../../semantic/sources.ts';
import { functionOf, isCallOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { inputOf, isSameInput } from '../../../semantic/syntax/inputs.ts';
import { closureOf } from '../../../support/groups.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';

/** @param acquires those of the release's own section, if its function has one */
export function findOwnerSwitch(release: Node, acquires: readonly Node[] = []): Node | null {
  const fn = functionOf(release);
  if (!fn || fn.params.length === 0) return null;
  const own = listChoices(release);
  const checks = listOwnerChecks(fn)
    .filter((check) => !contains(check, release))
    .filter(
      (check) => acquires.length === 0 || acquires.some((acquire) => isOfSection(check, acquire, release)),
    );
  // The choices that lead to a check, and that the release does not need.
  const listSwitches = (check: Node): Node[] =>
    listChoices(check)
      .filter(([test, side]) => !own.some((other) => other[0] === test && other[1] === side))
      .flatMap(([test]) => listTestedInputs(test))
      .filter((input) => onlyChooses(input, check, fn));
  const switches = checks.map(listSwitches);
  return switches.every(({ length }) => length > 0) ? (switches[0]?.[0] ?? null) : null;
}

/** True for a check on the way from an acquire to its release, or in that release's place. Any other belongs to another section. */
function isOfSection(check: Node, acquire: Node, release: Node): boolean {
  if (check.range[0] < acquire.range[1] || areAlternatives(check, acquire)) return false;
  return check.range[0] < release.range[0] || areAlternatives(check, release);
}

const areAlternatives = (one: Node, other: Node): boolean =>
  listChoices(one).some(([test, side]) =>
    listChoices(other).some((choice) => choice[0] === test && choice[1] !== side),
  );

/** The tests on the way to a node, each with the side or the `case` that leads there. */
const listChoices = (node: Node): (Condition | [Node, Node])[] => [
  ...conditionsAround(node),
  ...ancestorsInFunction(node).flatMap((one): [Node, Node][] =>
    one.type === 'SwitchCase' ? [[one.parent.discriminant, one]] : [],
  ),
];

/** The comparisons of a GET's reply, the commands that get a token, and the calls of a helper with either. */
const listOwnerChecks = (fn: FunctionNode, { followsCalls = true } = {}): Node[] =>
  nodesIn(fn.body).filter((node) => {
    if (isEquality(node))
      return [node.left, node.right].some(isRead) && ![node.left, node.right].some(isEmptyValue);
    if (node.type !== 'CallExpression') return false;
    const command = fileOf(node).facts().commandOf.get(node);
    if (command) return command.op === 'releaseLease' || command.args.length > 0;
    const helper = followsCalls && targetOf(node.callee);
    return !!helper && listOwnerChecks(helper, { followsCalls: false }).length > 0;
  });

/** True for the reply of a GET, or for what is parsed from it. The name also covers a wrapper such as `cache.get`. */
const isRead = (operand: Node): boolean => listSources(operand).some((node) => isCallOf(node, ['get']));

/** The nodes of an expression, and of the values of its names. */
const listSources = (expression: Node): Node[] =>
  closureOf([expression], (node) => nodesIn(node).flatMap((part) => soleValueOf(part) ?? [])).flatMap(
    nodesIn,
  );

/** The inputs that a test takes as flags, or compares with anything but the stored value. */
const listTestedInputs = (test: Node): Node[] =>
  closureOf([unwrap(test)], (node) => listTerms(node).map(unwrap)).filter((node) => inputOf(node));

function listTerms(node: Node): Node[] {
  if (node.type === 'UnaryExpression') return node.operator === '!' ? [node.argument] : [];
  if (!isOfType(node, 'BinaryExpression', 'LogicalExpression')) return [soleValueOf(node) ?? []].flat();
  const sides = [node.left, node.right];
  return node.type === 'BinaryExpression' && sides.some(isRead) ? [] : sides;
}

/** True for an input of the function that the check does not read. */
function onlyChooses(name: Node, check: Node, fn: FunctionNode): boolean {
  const input = inputOf(name);
  return input?.fn === fn && !listSources(check).some((node) => isSameInput(input, inputOf(node)));
}
