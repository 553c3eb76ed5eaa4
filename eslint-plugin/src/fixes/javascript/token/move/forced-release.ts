/**
 * A release helper may also serve code that never holds the lock, such as an admin route. That code has no token, and means to clear
 * the key regardless of its holder, so it gets a copy of the helper as it was: `unlock` and `forceUnlock`. The analysis trusts that
 * name, so only a caller gets the copy that it would take for a forced release anyway. For any other, the race and its finding stay.
 */
import { ancestorsOf, contains, functionName, isFinallyBlock, propertyName } from 'lockproof-engine/syntax';
import { calleeName, unwrap } from '../../../../semantic/ast.js';
import { conditionsOf, testsOf } from '../../../../semantic/reply-uses.js';
import { fileOf, nodesIn, projectOf, sourceOf, textOf } from '../../../../semantic/sources.js';
import { bindingOf, readsOf, variableNamed } from '../../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.js';
import { decline, type DraftEdit } from '../../../plan/draft.js';
import { append, insertAfter, lines, replace, insertIntoList } from '../../text/edits.js';
import { declarationOf } from '../../text/comments.js';
import { familyOf } from '../../../../project/description/sites/callers.js';
import { isMeantToForce } from '../../../../project/fallback-users.js';
import { leadsBack } from '../../../../project/description/sites/requests.js';
import { mayBeShutdownHook } from '../../../../project/description/sites/shutdown.js';
import {
  holdsOnEveryPath,
  isAcquire,
  isPaired,
  type Site,
} from '../../../../project/description/sites/index.js';

export interface ForcedRelease {
  readonly fn: FunctionNode;
  readonly declared: Name;
  /** That of the copy. */
  readonly name: string;
  /** The callers that get the copy, and so need no token. */
  readonly callers: readonly Site[];
  /** The items of `export { unlock }` and `module.exports = { unlock }`, if a caller reaches the helper through one. */
  readonly listings: readonly Node[];
}

/** Null if no caller can be given the copy. */
export function matchForcedRelease(site: Site, roots: readonly Site[]): ForcedRelease | null {
  const { helper, use, inner } = site;
  if (!helper || inner || use.role !== 'release' || use.value || !isPaired(site)) return null;
  const { fn, callers } = helper;
  const forcing = callers.filter(
    (one) =>
      !isPaired(one) && !mayBeShutdownHook(one) && !leadsBack(one) && holdsOnEveryPath(one, meansToForce),
  );
  const declared = findNameToCopy(fn);
  if (forcing.length === 0 || !declared || !roots.filter(isAcquire).every(isAlwaysReleased)) return null;
  // The copy would go on to call the original, whose parameters change.
  if (callers.some(({ call }) => contains(fn, call))) return null;
  const name = `force${declared.name.replace(/^./u, (letter) => letter.toUpperCase())}`;
  const calls = forcing.map(({ call }) => call);
  const isTaken = (node: Node): boolean =>
    nodesIn(sourceOf(node).ast).some((one) => one.type === 'Identifier' && one.name === name);
  if ([fn, ...calls].some(isTaken) || familyOf(fn).signatures.length > 0) return null;
  const listings = listListings(fn, declared, calls);
  const blocked =
    calls.find((call) => !mayRedirect(call, fn)) ?? listings.find((item) => textOf(item) !== declared.name);
  if (blocked) decline('otherReleaser', blocked);
  return { fn, declared, name, callers: forcing, listings };
}

const meansToForce = ({ call }: Site): true | null => isMeantToForce(call) || null;

/** True if no request hands the lock on. Otherwise, a release without an acquire may be that of the holder. */
const isAlwaysReleased = (acquire: Site): boolean =>
  holdsOnEveryPath(acquire, (site) => (site.partners.length > 0 ? releasesInFinally(site) : null));

function releasesInFinally({ partners, call: acquire }: Site): boolean {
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

function listListings(fn: FunctionNode, declared: Name, calls: readonly CallExpression[]): Node[] {
  const isMember = 'key' in fn.parent || fn.parent.type === 'AssignmentExpression';
  const variable = isMember ? null : variableNamed(declarationOf(fn), declared.name);
  if (!variable || calls.every(({ callee }) => bindingOf(callee) === variable)) return [];
  return readsOf(variable).flatMap(({ parent }) =>
    parent?.type === 'ExportSpecifier' || parent?.type === 'Property' ? parent : [],
  );
}

/** False if the call has another name for the helper, or gets it through a third file. */
function mayRedirect(call: CallExpression, fn: FunctionNode): boolean {
  const callee = unwrap(call.callee);
  const root = callee.type === 'MemberExpression' ? callee.object : callee;
  const declaration = bindingOf(root)?.identifiers[0];
  const isMember = fn.parent.type === 'MethodDefinition' || fn.parent.type === 'Property';
  const item = findImportedItem(callee);
  return (
    propertyName(callee) === functionName(fn) &&
    (!item || textOf(item) === functionName(fn)) &&
    (isMember || fileOf(call) === fileOf(fn) || (!!declaration && importsDirectly(declaration, fn)))
  );
}

/** The specifier, or the property of a `require` pattern, that declares a name. */
function findImportedItem(name: Node): Node | undefined {
  const item = bindingOf(name)?.identifiers[0]?.parent;
  return item?.type === 'ImportSpecifier' || item?.type === 'Property' ? item : undefined;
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

export function writeForcedRelease({ fn, declared, name, callers, listings }: ForcedRelease): DraftEdit[] {
  const whole = declarationOf(fn);
  const { text } = sourceOf(fn);
  const copy = lines(
    `/** Like \`${declared.name}\`, but deletes the lock regardless of its holder. */`,
    text.slice(whole.range[0], declared.range[0]) + name + text.slice(declared.range[1], whole.range[1]),
  );
  const callees: Node[] = callers.map(({ call }) => unwrap(call.callee));
  const redirect = (callee: Node): DraftEdit[] => {
    if (callee.type === 'MemberExpression') return [replace(callee.property, name)];
    const [variable, item] = [bindingOf(callee), findImportedItem(callee)];
    if (!variable || !item) return [replace(callee, name)];
    const isStillUsed = readsOf(variable).some((read) => !callees.includes(read));
    return [replace(callee, name), isStillUsed ? insertIntoList([item], 1, name) : replace(item, name)];
  };
  return [
    whole.type === 'Property' ? append(whole, lines(',', copy)) : insertAfter(whole, lines('', copy)),
    ...listings.map((item) => insertIntoList([item], 1, name)),
    ...callees.flatMap(redirect),
  ];
}
