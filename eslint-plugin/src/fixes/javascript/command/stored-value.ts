/**
 * Checks the type of a lock's value. Each client turns buffers, dates and objects into text in its own way, so only a string or a
 * number is known to equal what Redis holds.
 */
import { propertyName } from 'lockproof-engine/syntax';
import {
  liftOperand,
  mayConvertValue,
  restoresString,
  serialisedOperandOf,
  valueParameterOf,
} from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { calleeName } from '../../../semantic/syntax/ast.ts';
import { libraryOf } from '../../../semantic/redis/clients.ts';
import { targetOf, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { resultsOf } from '../../../semantic/syntax/functions.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { isEquality } from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript } from '../../../semantic/sources.ts';
import { acceptsString, hasType, includesString, mayHaveType } from '../../../semantic/types/infer.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { bindingOf, declaratorOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { decline } from '../../draft/index.ts';
import { existingRef, stringRef, type TokenRef } from './token-ref.ts';

/** True if the uses store and expect only values that a generated comparison can take as they are. */
export function hasTextValue(uses: readonly JavaScriptUse[]): boolean {
  const values = uses.flatMap(({ value }) => value ?? []);
  if (values.some((value) => mayHaveType(value, 'bytes', 'object'))) return false;
  if (uses.some(serialisedOperandOf))
    return uses.every(agreesWithJson) && values.every((value) => hasType(value, 'string'));
  if (uses.some(storesJsonOnUpstash) && uses.some(({ guard }) => guard?.owner)) return false;
  const stored = uses.flatMap(({ role, value }) => (role === 'acquire' ? (value ?? []) : []));
  return (
    values.some(isStrictlyCompared) ||
    (!uses.some(mayConvertValue) &&
      (stored.length > 0 ? stored : values).every((value) => hasType(value, 'string', 'number', 'empty')))
  );
}

/** The GET of Upstash parses JSON, so the owner that its reply is compared with is not the text that Redis holds. */
function storesJsonOnUpstash({ role, value, command }: JavaScriptUse): boolean {
  const isUpstash =
    command.options.spelling === 'lower' ||
    (!!command.receiver && libraryOf(command.receiver, PROJECT) === 'upstash');
  return role === 'acquire' && isUpstash && !!value && isRecord(value);
}

/** A value that equals a reply of GET under `===` is a primitive. */
const isStrictlyCompared = ({ parent }: Node): boolean => isEquality(parent) && parent.operator.length === 3;

/** Declines if the kept value cannot be compared, or a new token would not compile in its place. */
export function assertValueFits(uses: readonly JavaScriptUse[], changesValue: boolean): void {
  const [first] = uses;
  if (changesValue) uses.forEach(assertTakesToken);
  else if (first && !hasTextValue(uses)) decline('valueType', first.value ?? first.call);
}

/** The token as Redis holds it: in quotes, if the acquire's wrapper stores JSON. */
export function asStored(token: TokenRef, uses: readonly JavaScriptUse[]): TokenRef {
  const json = uses.find(serialisedOperandOf);
  if (!json) return token;
  if (token.isNullable || !uses.every(agreesWithJson)) decline('convertedValue', json.call);
  return { ...stringRef(`JSON.stringify(${token.text})`), parsed: token.text };
}

/**
 * The owner of a strict check as JSON, if the acquires store a string that way. Only that string has the same JSON, so the owner's type
 * need not be known. It may be missing, though, and then no command is sent.
 */
export function quoteOwner(use: JavaScriptUse, acquires: readonly JavaScriptUse[]): TokenRef | null {
  const owner = use.guard?.owner;
  const uses = [{ ...use, value: null }, ...acquires];
  if (!owner || !isStrictlyCompared(owner) || mayHaveType(owner, 'bytes', 'object')) return null;
  if (use.command.value || !acquires.some(serialisedOperandOf) || !hasTextValue(uses)) return null;
  const { isNullable, isString, text } = existingRef(owner, use.call);
  return { ...asStored(stringRef(text), uses), isNullable: isNullable || !isString };
}

/** True if the use stores JSON, compares the value after parsing it, or does not look at it. */
function agreesWithJson(use: JavaScriptUse): boolean {
  if (use.role === 'acquire') return !!serialisedOperandOf(use);
  return !use.isAtomic && (use.guard?.owner ? restoresString(use.guard.read, 'json') : !use.value);
}

export function assertTakesToken(use: JavaScriptUse): void {
  const { call, command, wrappers, guard } = use;
  if (use.role === 'compareOwner' && !restoresString(use, 'text')) decline('convertedValue', call);
  for (const { typeArguments } of [call, guard?.read.call ?? call]) {
    const [type] = typeArguments?.params ?? [];
    if (type && !includesString(type)) decline('valueType', type);
  }
  // A new token would lack the brand of `'locked' as LockToken`.
  const declarator = use.value && declaratorOf(bindingOf(use.value));
  const made = declarator ? declarator.init : use.value;
  const cast = made?.type === 'TSAsExpression' ? made.typeAnnotation : null;
  if (cast?.type === 'TSTypeReference' && propertyName(cast.typeName) !== 'const' && !includesString(cast))
    decline('valueType', cast);
  for (const depth of wrappers.keys()) {
    const operand = liftOperand(
      serialisedOperandOf(use) ?? command.value,
      wrappers.slice(0, depth),
      valueParameterOf,
    );
    const declared = operand && valueParameterOf(operand)?.variable.identifiers[0];
    if (declared && isTypeScript(declared) && !acceptsString(declared)) decline('valueType', declared);
  }
}

export const isRecord = (value: Node): boolean => !!findSerialised(value);

/** The operand of the `JSON.stringify` that makes a value, also in a constant or in a function that returns it. */
export function findSerialised(value: Node): Node | undefined {
  const [imported, other] = valuesOf(value);
  const local = resolve(value);
  const node = local.type !== 'CallExpression' && !other ? (imported?.node ?? local) : local;
  if (node.type !== 'CallExpression') return undefined;
  if (calleeName(node) === 'stringify') return node.arguments[0];
  const fn = targetOf(node.callee);
  const [result, another] = fn && !fn.async ? resultsOf(fn) : [];
  const made = result && !another ? resolve(result) : null;
  return made?.type === 'CallExpression' && calleeName(made) === 'stringify' ? made.arguments[0] : undefined;
}
