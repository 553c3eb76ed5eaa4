/** How the work names its lock's key and token: by a variable, or by a property of its lock object or handle. */
import {
  listKeyHolders,
  listTokenArguments,
  listTokenHolders,
  type HeldKey,
  type TokenHolder,
} from 'lockproof-engine';
import { contains, propertyName } from 'lockproof-engine/syntax';
import type { WorkSection } from '../../../locks/work/index.ts';
import { calledOn, functionOf, objectProperty, unwrap } from '../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { targetOf, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { resultsOf } from '../../../semantic/syntax/functions.ts';
import { holderOf, outcomeAt } from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript, nodesIn } from '../../../semantic/sources.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { bindingOf } from '../../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import { decline, type DraftEdit } from '../../draft/index.ts';
import { findOwnShape, type Shape } from '../../../project/description/shapes.ts';
import { insertIntoList, operandText } from '../text/edits.ts';
import type { Names } from '../text/names.ts';
import {
  hidesField,
  listHandles,
  listResultTypes,
  matchGetter,
  matchHandleField,
  type Exposure,
  type TokenVariable,
} from './hidden-token.ts';
import { isReadableAt, liftToOwner } from './operands.ts';
import { matchLeaseVariable } from './runtime-lease.ts';

interface TokenName {
  /** The token or key itself, the object that has it, or the pattern that takes that object apart. */
  readonly node: Node;
  readonly property: string | null;
  /** True if the property holds a lease of the runtime. */
  readonly isLease?: boolean | undefined;
  readonly exposure?: Exposure;
}

/** An expression or pattern of the work's function, and the function whose result it holds. */
interface Holder {
  readonly node: Node;
  readonly maker: FunctionNode | null;
}

const quote = (node: Node): string => (node.type === 'Identifier' ? node.name : operandText(node));

interface Spelling {
  readonly code: string;
  readonly edits: readonly DraftEdit[];
  readonly isExposed: boolean;
}

/** @param place the start of the work */
export const nameToken = (section: WorkSection, place: Node, names: Names): Spelling =>
  spellFirst(listTokenNames(section), 'token', section, place, names) ??
  decline('leaseOutOfReach', section.acquire);

/**
 * The key is never spelled a second time: once the helper's spelling changed, `keepLease` would find no lock, and renew nothing.
 * @param operand the key of a hand-written SET
 */
export const nameKey = (
  section: WorkSection,
  operand: Node | undefined,
  place: Node,
  names: Names,
): Spelling =>
  spellFirst(listKeyNames(section, operand), 'key', section, place, names) ??
  decline('keyOutOfReach', section.acquire);

function spellFirst(
  candidates: Iterable<TokenName | null>,
  member: 'key' | 'token',
  { acquire }: WorkSection,
  place: Node,
  names: Names,
): Spelling | null {
  for (const name of candidates) {
    if (!name || !isReadableAt(name.node, place)) continue;
    const { node, property, isLease, exposure } = name;
    const edits = exposure?.write(names) ?? [];
    // The object may be missing unless the acquire is known to have succeeded.
    let code = quote(node) + (property ? `${outcomeAt(place, acquire) ? '.' : '?.'}${property}` : '');
    if (node.type === 'ObjectPattern' && property) {
      code = names.declare(functionOf(node) ?? node, property, member === 'key' ? 'lockKey' : 'lockToken');
      edits.push(
        insertIntoList(node.properties, Infinity, code === property ? code : `${property}: ${code}`),
      );
    }
    return { code: isLease ? `${code}?.${member}` : code, edits, isExposed: !!exposure };
  }
  return null;
}

function* listKeyNames(section: WorkSection, operand: Node | undefined): Generator<TokenName | null> {
  const { key, acquire } = section;
  const { library, written } = key.keyState.acquire;
  // The model knows only the first key of a lease on several, and that one does not name the lease.
  if (library && written.some(({ kind }) => kind === 'list')) return;
  const node = liftToOwner(section, operand);
  yield node && { node, property: null };
  for (const holder of listKeyHolders(key))
    yield matchVisible({ ...holder, ...describeHolder(holder.node, acquire) });
}

function describeHolder(node: Node, acquire: WorkSection['acquire']): Holder {
  const reply = replyNode(acquire);
  const result =
    reply.parent?.type === 'VariableDeclarator' ? reply.parent.id : holderOf(reply)?.identifiers[0];
  const made = resolve(node);
  return {
    node: node === acquire ? (result ?? node) : unwrap(node),
    maker: made.type === 'CallExpression' ? targetOf(made.callee) : null,
  };
}

/** Lazily; first those that need no edit of the lock's helper. */
function* listTokenNames({ key, acquire }: WorkSection): Generator<TokenName | null> {
  const describe = (node: Node): Holder => describeHolder(node, acquire);
  const holders = listTokenHolders(key).map((holder) => ({ ...holder, ...describe(holder.node) }));
  for (const holder of holders) yield matchVisible(holder);
  for (const holder of holders) {
    const shapes = listShapes(holder);
    const objects = holder.maker && shapes.length > 0 ? resultsOf(holder.maker) : [holder.node];
    const exposure = matchGetter(objects, holder, shapes);
    if (exposure) yield { node: holder.node, property: exposure.property, exposure };
  }
  for (const { node, maker } of [acquire, calledOn(acquire) ?? []].flat().map(describe)) {
    const token = maker && findTokenVariable(key, maker);
    const exposure = maker && token && matchHandleField(maker, token);
    if (exposure && isTypedBy(exposure, node)) yield { node, property: exposure.property, exposure };
  }
}

function findTokenVariable(key: HeldKey, maker: FunctionNode): TokenVariable | null {
  const { library, site } = key.keyState.acquire;
  if (library && site.type === 'CallExpression') {
    const variable = contains(maker, site) ? holderOf(replyNode(site)) : null;
    const [id] = variable?.identifiers ?? [];
    const lease = matchLeaseVariable(site);
    if (!id || !lease) return null;
    const isPresent = resultsOf(maker).every(
      (one) => outcomeAt(one, site) === false || lease.isPresentAt(one),
    );
    return { id, acquire: site, member: isPresent ? '.token' : '?.token' };
  }
  const id = listTokenArguments(key).find((one) => contains(maker, one));
  return id?.type === 'Identifier' && id.parent.type === 'CallExpression'
    ? { id, acquire: id.parent, member: '' }
    : null;
}

function matchVisible(holder: Holder & TokenHolder): TokenName | null {
  const { node, property, isLease } = holder;
  if (property === null) return { node, property };
  if (node.type === 'ObjectExpression' || node.type === 'ObjectPattern') {
    const entry = node.properties.find((one) => propertyName(one) === property);
    if (entry?.type === 'Property') return { node: entry.value, property: null, isLease };
    if (node.type === 'ObjectExpression') return null;
  }
  const values = valuesOf(node);
  const shapes = [...listShapes(holder), ...values.flatMap((one) => (one.kind === 'shape' ? one.node : []))];
  const isHidden =
    property.startsWith('#') ||
    mayLackInType(holder, property) ||
    values.some((one) => one.kind === 'instance' && hidesField(one.node, property)) ||
    (shapes.length > 0 && !shapes.flatMap(nodesIn).some((one) => propertyName(one) === property));
  return isHidden ? null : { node, property, isLease };
}

const listDeclaredTypes = (node: Node): Node[] =>
  listResultTypes((node.type === 'ObjectPattern' ? node : bindingOf(node)?.identifiers[0])?.typeAnnotation);

const listTypes = ({ node, maker }: Holder): Node[] => [
  ...listDeclaredTypes(node),
  ...listResultTypes(maker?.returnType),
];

/** The interfaces and type literals that limit what TypeScript lets the work read. */
const listShapes = (holder: Holder): Shape[] => listTypes(holder).flatMap((type) => findOwnShape(type) ?? []);

const NARROWING_TYPES = ['AsyncDisposable', 'Disposable', 'Omit', 'Pick'];

const isNarrowing = (type: Node): boolean =>
  type.type === 'TSTypeReference' && NARROWING_TYPES.includes(propertyName(type.typeName) ?? '');

/** TypeScript completes a union only of object literals, so a stand-in beside a lease or an instance hides the property. */
function mayLackInType(holder: Holder, property: string): boolean {
  const { maker, node } = holder;
  if (listTypes(holder).some(isNarrowing)) return true;
  if (!maker || maker.returnType || !isTypeScript(node)) return false;
  const results = listHandles(maker);
  const isStandIn = (one: Node): boolean => one.type === 'ObjectExpression' && !objectProperty(one, property);
  return (
    results.some((one) => one.type !== 'ObjectExpression') && results.some((one) => isStandIn(resolve(one)))
  );
}

/** False if the holder declares a type of its own, which would not get the property. */
const isTypedBy = (exposure: Exposure, holder: Node): boolean =>
  listDeclaredTypes(holder).every((type) => exposure.types.some((one) => one === findOwnShape(type)));
