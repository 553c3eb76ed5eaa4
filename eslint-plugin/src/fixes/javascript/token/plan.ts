/** The state of one attempt to give a lock a token. */
import { ID_FUNCTIONS } from 'lockproof-engine/generators';
import { contains, propertyName } from 'lockproof-engine/syntax';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import type { LockUse } from '../../../project/records/index.ts';
import {
  calledOn,
  calleeName,
  functionOf,
  isCallOf,
  objectProperty,
  unwrap,
} from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { resultsOf } from '../../../semantic/syntax/functions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { nodesIn, sourceOf, textOf } from '../../../semantic/sources.ts';
import { evaluateString, identityOf } from '../../../semantic/strings/evaluate.ts';
import { isConcatenation } from '../../../semantic/flow/trace.ts';
import { readsClockOrChance } from '../../../semantic/strings/generated.ts';
import { hasType, mayHaveType } from '../../../semantic/types/infer.ts';
import { soleValueOf } from '../../../semantic/resolution/values.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node, Span } from '../../../support/types.ts';
import { decline, type Caveat, type Draft, type TaggedEdit } from '../../draft/index.ts';
import { convertedBy } from '../command/operands.ts';
import { findSerialised, isRecord } from '../command/stored-value.ts';
import type { TokenRef } from '../command/token-ref.ts';
import { editRange } from '../text/edits.ts';
import { Names } from '../text/names.ts';
import type { Move } from './move/match.ts';

export class TokenPlan {
  readonly names = new Names();
  readonly refs = new Map<JavaScriptUse, TokenRef>();
  readonly edits: TaggedEdit[] = [];
  readonly caveats: Caveat[] = [];

  /** Functions whose parameters change. */
  readonly signatures: Span[] = [];
  changesValue = false;
  /** True if the value is a record that gains a field for the token. */
  extendsRecord = false;
  /** The readers that get the same from the new value as from the old one. */
  unaffected: readonly LockUse[] = [];
  /** The statements and members that have only kept the old token. */
  removed: readonly Node[] = [];
  /** Set if the token goes through the parameters of helpers. */
  move?: Move;

  /** Joins the imports, the plan's own edits and those of the commands. */
  finish(commands: readonly TaggedEdit[]): Omit<Draft, 'title'> {
    return { ...this.names.finish([...this.edits, ...commands]), signatures: this.signatures };
  }
}

/** An expression for a fresh token. What the old value told an operator, such as a host or a user, stays in it. */
export function writeToken(plan: TokenPlan, value: Node, key: Node, at: Node = value): string {
  // A call such as `nextId()`, a choice between calls, or a string with a counter is still evaluated once, as a part of the token.
  const isKeptCall =
    !isPure(value) &&
    at === value &&
    (/^(?:Call|Conditional|Logical)Expression$/.test(value.type) || isConcatenation(value));
  if (!isPure(value) && !isKeptCall) decline('sideEffect', value);
  const random = plan.names.randomToken(at);
  if (at !== value) return isRecord(value) ? decline('outOfScope', value) : random;
  if (isRecord(unwrap(value))) {
    plan.extendsRecord = true;
    return addTokenField(unwrap(value), `token: ${random}`) ?? decline('ownerRead', value);
  }
  if (valuesOf(value).some((one) => one.node?.type === 'ObjectExpression')) decline('valueType', value);
  return isKeptCall ? joinToken(value, random) : labelToken(value, key, random);
}

/** The code of a serialised record with a further field. Null if that might replace or drop another. */
function addTokenField(value: Node, field: string): string | null {
  const record = findSerialised(value);
  const maker = record?.parent;
  if (!record || maker?.type !== 'CallExpression') return null;
  if (maker !== value) {
    const isJson = qualifiedNameOf(maker.callee) === 'JSON.stringify' && maker.arguments.length === 1;
    const copy = `JSON.stringify({ ...JSON.parse(${textOf(value)}), ${field} })`;
    return isJson && hasPlainFields(record) ? copy : null;
  }
  const rewrite = ({ range }: Node, text: string): string => editRange(value, value.range, [{ range, text }]);
  if (isExtensible(record)) return rewrite(record, `{ ...${textOf(record)}, ${field} }`);
  const last = record.type === 'ObjectExpression' && record.properties.at(-1);
  if (!last || objectProperty(record, 'token')) return null;
  const gap = sourceOf(value).text.slice(record.range[0] + 1, record.properties[0]?.range[0]);
  return rewrite(last, `${textOf(last)},${/^\s+$/.test(gap) ? gap : ' '}${field}`);
}

/** True for a constant that no code can change before this `JSON.stringify`, and that is not encoded again. */
function isExtensible(name: Node): boolean {
  const variable = bindingOf(name);
  const isLater = (read: Node): boolean =>
    read.range[0] > name.range[0] &&
    variable?.scope.variableScope.block === functionOf(read) &&
    !isCallOf(read.parent, ['stringify']);
  return (
    !!variable &&
    readsOf(variable).every((read) => read === name || isLater(read)) &&
    hasPlainFields(soleValueOf(name))
  );
}

/** True for an object literal whose fields a copy with a token would all keep. */
const hasPlainFields = (record: Node | null | undefined): boolean =>
  record?.type === 'ObjectExpression' &&
  record.properties.every(
    (one) => one.type === 'Property' && ![null, 'token', 'toJSON'].includes(propertyName(one)),
  );

/** The random part, after the old value if that names a holder. */
export function labelToken(value: Node, key: Node, random: string): string {
  const inKey = identityOf(evaluateString(key));
  const parts = evaluateString(value);
  const holes = parts.filter((part) => 'hole' in part).filter(({ hole }) => !inKey.includes(hole));
  const labels = holes.filter(({ node }) => !nodesIn(node).some(readsClockOrChance));
  // `Date.now() + ttl` is a time as a whole.
  const isTime = labels.length < holes.length && parts.every((part) => 'hole' in part);
  return labels.length === 0 || isTime || mayHaveType(value, 'bytes') ? random : joinToken(value, random);
}

export function joinToken(value: Node, random: string, separator = ':'): string {
  const node = unwrap(value);
  const converted = node.type === 'CallExpression' ? convertedBy(node) : null;
  // A template cannot convert a symbol, and may convert an object otherwise than its `toString` does.
  const label = converted && hasType(converted, 'string', 'number') ? converted : node;
  const text =
    label.type === 'Literal' && /^[\w .:-]*$/.test(String(label.value)) ? String(label.value) : null;
  if (text !== null) return `\`${text}${separator}\${${random}}\``;
  return `${label.type === 'TemplateLiteral' ? textOf(label).slice(0, -1) : `\`\${${textOf(label)}}`}${separator}\${${random}}\``;
}

/** True for a name that holds the whole result of a function such as `randomUUID`, also in a template, or all digits of a random number. */
export function isRandomId(value: Node): boolean {
  const made = soleValueOf(value);
  const parts = made?.type === 'TemplateLiteral' ? made.expressions : [made];
  return parts.some(makesRandomId) || (!!made && printsRandomNumber(made));
}

/** `Math.random().toString(36).slice(2)` */
function printsRandomNumber(node: Node): boolean {
  if (node.type !== 'CallExpression') return false;
  if (qualifiedNameOf(node.callee) === 'Math.random') return node.parent.type === 'MemberExpression';
  const [name, receiver] = [calleeName(node) ?? '', calledOn(node)];
  const dropsPrefix = /^(?:slice|substr(?:ing)?)$/.test(name) && node.arguments.map(textOf).join() === '2';
  return !!receiver && (name === 'toString' || dropsPrefix) && printsRandomNumber(receiver);
}

/** True for a generated value that its function both stores and returns. The callers may take it for the lock's token. */
export function isReturned(value: Node): boolean {
  const [variable, fn] = [bindingOf(value), functionOf(value)];
  if (!variable || !fn || !nodesIn(soleValueOf(value) ?? value).some(readsClockOrChance)) return false;
  return readsOf(variable).some(
    (read) =>
      read !== value &&
      resultsOf(fn).some((result) => contains(result, read)) &&
      read.parent?.type !== 'CallExpression',
  );
}

export const makesRandomId = (call: Node | null): boolean =>
  call?.type === 'CallExpression' &&
  call.arguments.length === 0 &&
  ID_FUNCTIONS.has(qualifiedNameOf(call.callee) ?? '');
