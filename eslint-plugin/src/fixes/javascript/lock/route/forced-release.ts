/**
 * A release helper may also serve code that never holds the lock, such as an admin route. That code has no token, and means to clear
 * the key regardless of its holder, so it gets a copy of the helper as it was: `unlock` and `forceUnlock`.
 */
import { ancestorsOf, contains, functionName, isFinallyBlock, propertyName } from 'lockproof-engine/syntax';
import { calledOn, calleeName, functionOf, unwrap } from '../../../../semantic/ast.js';
import { libraryOf } from '../../../../semantic/clients.js';
import { targetOf } from '../../../../semantic/definitions.js';
import { PROJECT } from '../../../../semantic/reach.js';
import { isInCleanup, resultsOf } from '../../../../semantic/functions.js';
import { conditionsOf, testsOf } from '../../../../semantic/reply-uses.js';
import { fileOf, nodesIn, projectOf, sourceOf, spanOf, textOf } from '../../../../semantic/sources.js';
import { statementsIn } from '../../../../semantic/statements.js';
import { bindingOf, readsOf, variableNamed } from '../../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.js';
import { decline, type DraftEdit } from '../../../plan/draft.js';
import { append, insertAfter, lines, replace, insertIntoList } from '../../text/edits.js';
import type { TokenPlan } from '../token.js';
import { familyOf } from '../../../../project/description/sites/callers.js';
import { leadsBack } from '../../../../project/description/sites/requests.js';
import { mayBeShutdownHook } from '../../../../project/description/sites/shutdown.js';
import { isAcquire, isPaired, withCallers, type Site } from '../../../../project/description/sites/index.js';

/** Returns the callers that still need the token; null if no caller can be given the copy. */
export function keepForcedRelease(plan: TokenPlan, site: Site, roots: readonly Site[]): Site[] | null {
  const { helper, use, inner } = site;
  if (!helper || inner || use.role !== 'release' || use.value || !isPaired(site)) return null;
  const { fn, callers } = helper;
  const forcing = callers.filter((one) => !isPaired(one) && !mayBeShutdownHook(one) && !leadsBack(one));
  const declared = findNameToCopy(fn);
  if (forcing.length === 0 || !declared || !roots.filter(isAcquire).every(isAlwaysReleased)) return null;
  // The copy would go on to call the original, whose parameters change.
  if (callers.some(({ call }) => contains(fn, call))) return null;
  const name = `force${declared.name.replace(/^./u, (letter) => letter.toUpperCase())}`;
  const calls = forcing.map(({ call }) => call);
  const isTaken = (node: Node): boolean =>
    nodesIn(sourceOf(node).ast).some((one) => one.type === 'Identifier' && one.name === name);
  if ([fn, ...calls].some(isTaken) || familyOf(fn).signatures.length > 0) return null;
  plan.edits.push(
    ...copyHelper(fn, declared, name, calls),
    ...calls.flatMap((call) => redirect(call, fn, name, calls)),
  );
  const doubtful = forcing.flatMap(withCallers).find(({ call }) => mayFollowWork(call));
  if (doubtful) plan.caveats.push({ change: 'keepsForcedRelease', at: spanOf(doubtful.call) });
  return callers.filter((one) => !forcing.includes(one));
}

/** True if no request hands the lock on. Otherwise, a release without an acquire may be that of the holder. */
function isAlwaysReleased({ partners, helper, call: acquire }: Site): boolean {
  if (partners.length === 0) return !!helper?.callers.length && helper.callers.every(isAlwaysReleased);
  const tests = testsOf(acquire).map(({ node }) => node);
  return partners.some(({ use, call }) => {
    const cleanup = use.role === 'release' ? findFinally(call) : undefined;
    const branches = [call, ...ancestorsOf(call)].filter(
      (node) => cleanup && node !== cleanup && contains(cleanup, node),
    );
    return !!cleanup && branches.flatMap(conditionsOf).every(([condition]) => tests.includes(condition));
  });
}

/** The `finally` block or callback around a call. */
const findFinally = (call: Node): Node | undefined =>
  ancestorsOf(call).find((node) => {
    const { parent } = node;
    return (
      isFinallyBlock(node) ||
      (parent?.type === 'CallExpression' && calleeName(parent) === 'finally' && parent.callee !== node)
    );
  });

/** A release after awaited work, or in a clean-up, looks like that of a holder. */
function mayFollowWork(call: Node): boolean {
  const fn = functionOf(call);
  return (
    isInCleanup(call) ||
    !!findFinally(call) ||
    (!!fn &&
      nodesIn(fn).some(
        (node) =>
          node.type === 'AwaitExpression' &&
          node.range[1] < call.range[0] &&
          !onlySendsCommand(node.argument),
      ))
  );
}

/** True for `redis.ttl(key)`, and for a function that only returns such a reply. */
function onlySendsCommand(expression: Node, isInner = false): boolean {
  const call = unwrap(expression);
  if (call.type !== 'CallExpression') return false;
  const [receiver, fn] = [calledOn(call), isInner ? null : targetOf(call.callee)];
  if (!fn) return !!receiver && !!libraryOf(receiver, PROJECT);
  const [result, another] = resultsOf(fn);
  return !!result && !another && (statementsIn(fn.body)?.length ?? 1) === 1 && onlySendsCommand(result, true);
}

type Name = Extract<Node, { type: 'Identifier' }>;

function findNameToCopy(fn: FunctionNode): Name | null {
  const { parent } = fn;
  const name =
    fn.type === 'FunctionDeclaration'
      ? parent.type !== 'ExportDefaultDeclaration' && fn.id
      : parent.type === 'VariableDeclarator'
        ? parent.parent.declarations.length === 1 && parent.id
        : parent.type === 'AssignmentExpression'
          ? parent.parent.type === 'ExpressionStatement' &&
            parent.left.type === 'MemberExpression' &&
            parent.left.property
          : 'computed' in parent && 'key' in parent && !parent.computed && parent.key;
  return name && name.type === 'Identifier' && name.name === functionName(fn) ? name : null;
}

const HOLDS_DECLARATIONS = new Set(['BlockStatement', 'ClassBody', 'ObjectExpression', 'Program']);

function copyHelper(fn: FunctionNode, declared: Name, name: string, calls: readonly Node[]): DraftEdit[] {
  const whole =
    [fn, ...ancestorsOf(fn)].find(({ parent }) => parent && HOLDS_DECLARATIONS.has(parent.type)) ?? fn;
  const { text } = sourceOf(fn);
  const copy = lines(
    `/** Like \`${declared.name}\`, but deletes the lock regardless of its holder. */`,
    text.slice(whole.range[0], declared.range[0]) + name + text.slice(declared.range[1], whole.range[1]),
  );
  if (whole.type === 'Property') return [append(whole, lines(',', copy))];
  const variable =
    'key' in fn.parent || fn.parent.type === 'AssignmentExpression'
      ? null
      : variableNamed(whole, declared.name);
  // The lists through which callers reach the helper, such as `export { unlock }` and `module.exports = { unlock }`.
  const isReachedByName = calls.every(
    (call) => call.type === 'CallExpression' && bindingOf(call.callee) === variable,
  );
  const listings = (variable && !isReachedByName ? readsOf(variable) : []).flatMap(({ parent }) =>
    parent?.type === 'ExportSpecifier' || parent?.type === 'Property'
      ? addSibling(parent, declared.name, name)
      : [],
  );
  return [insertAfter(whole, lines('', copy)), ...listings];
}

/** Lists the copy after a specifier or a shorthand property. */
function addSibling(item: Node, own: string, name: string): DraftEdit {
  return textOf(item) === own ? insertIntoList([item], 1, name) : decline('otherReleaser', item);
}

function redirect(
  call: CallExpression,
  fn: FunctionNode,
  name: string,
  all: readonly CallExpression[],
): DraftEdit[] {
  const callee = unwrap(call.callee);
  const own = functionName(fn) ?? '';
  if (propertyName(callee) !== own) decline('otherReleaser', call);
  const root = callee.type === 'MemberExpression' ? callee.object : callee;
  const declaration = bindingOf(root)?.identifiers[0];
  const isMember = fn.parent.type === 'MethodDefinition' || fn.parent.type === 'Property';
  if (!isMember && fileOf(call) !== fileOf(fn) && !(declaration && importsDirectly(declaration, fn)))
    decline('otherReleaser', call);
  if (callee.type === 'MemberExpression') return [replace(callee.property, name)];
  const [variable, item] = [bindingOf(callee), declaration?.parent];
  if (!variable || (item?.type !== 'ImportSpecifier' && item?.type !== 'Property'))
    return [replace(callee, name)];
  const isStillUsed = readsOf(variable).some((read) => !all.some((one) => unwrap(one.callee) === read));
  return [
    replace(callee, name),
    isStillUsed || textOf(item) !== own ? addSibling(item, own, name) : replace(item, name),
  ];
}

/** A barrel file between the two would have to export the copy too. */
function importsDirectly(declared: Node, fn: FunctionNode): boolean {
  const statement = ancestorsOf(declared).find(
    ({ type }) => type === 'ImportDeclaration' || type === 'VariableDeclarator',
  );
  return (statement ? nodesIn(statement) : []).some(
    (node) =>
      node.type === 'Literal' &&
      projectOf(fn).resolve(fileOf(declared).path, String(node.value)) === fileOf(fn).path,
  );
}
