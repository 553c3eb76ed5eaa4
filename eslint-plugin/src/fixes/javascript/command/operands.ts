/** The key and the TTL of a command, as far as a rewritten command depends on them. */
import { isWrittenAsRaw } from 'lockproof-engine';
import { liftOperand } from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { calledOn, calleeName, stringValue, unwrap } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { commandName, takenMethod } from '../../../semantic/redis/commands.ts';
import { isTypeScript, textOf } from '../../../semantic/sources.ts';
import { evaluateString, identityOf } from '../../../semantic/strings/evaluate.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { operandText } from '../text/edits.ts';

/** The runtime refuses shorter and longer leases. */
const MIN_LEASE_MS = 100;
const MAX_LEASE_MS = 100 * 365 * 24 * 3_600_000;

export interface Ttl {
  /** An expression in milliseconds. */
  readonly text: string;
  readonly suitsLease: boolean;
  /** The operand as the command has it. */
  readonly node: Node;
}

/** The method that a call names, also through `promisify`, or the first word of a raw command. */
export function sentNameOf(call: CallExpression): string {
  const [name, made] = [calleeName(call) ?? '', resolve(call.callee)];
  const [first] = call.arguments;
  if (isWrittenAsRaw(name))
    return stringValue(first?.type === 'ArrayExpression' ? first.elements[0] : first) ?? '';
  return (made.type === 'CallExpression' ? takenMethod(made)?.method : null) ?? name;
}

/** Null unless the name is that of EXPIRE or PEXPIRE. */
export function unitOfExpire(method: string | null): 'ms' | 's' | null {
  const name = method?.toLowerCase();
  return name === 'expire' ? 's' : name === 'pexpire' ? 'ms' : null;
}

/** The TTL that an acquire or renewal sets; null for a deadline, and for an EXPIRE that is conditional or deletes. */
export function ttlOf({
  command: { options, args, call },
  wrappers,
}: Pick<JavaScriptUse, 'command' | 'wrappers'>): Ttl | null {
  const ofExpire = unitOfExpire(commandName(sentNameOf(call)));
  const unit = ofExpire ?? options.ttl?.unit;
  const node = liftOperand(ofExpire ? args[0] : options.ttl?.node, wrappers);
  if (!node || options.hidden || (unit !== 's' && unit !== 'ms') || args.length > 1) return null;
  const ms = Number(identityOf(evaluateString(node))) * (unit === 's' ? 1000 : 1);
  if (ms <= 0) return null;
  const fromSeconds = (): string =>
    unwrap(node).type === 'Literal' ? String(ms) : `${writeFactor(node)} * 1000`;
  return {
    text: unit === 'ms' ? (writeNumber(node) ?? textOf(node)) : fromSeconds(),
    node,
    suitsLease: Number.isNaN(ms)
      ? unit === 's' && hasType(node, 'number', 'string')
      : ms >= MIN_LEASE_MS && ms <= MAX_LEASE_MS,
  };
}

/** Clients take a TTL as a string too, or do without one, but TypeScript multiplies only numbers. */
const writeNumber = (node: Node): string | null =>
  isTypeScript(node) && !hasType(node, 'number') ? `Number(${textOf(node)})` : null;

function writeFactor(seconds: Node): string {
  // A raw command takes only strings, as in `String(seconds)`.
  const inner = seconds.type === 'CallExpression' ? convertedBy(seconds) : null;
  if (inner && inner.type !== 'SpreadElement')
    return hasType(inner, 'number') ? writeFactor(inner) : `Number(${textOf(inner)})`;
  return (
    writeNumber(seconds) ??
    (seconds.type === 'BinaryExpression' && seconds.operator === '*' ? textOf(seconds) : operandText(seconds))
  );
}

/** The operand of `String(id)` or `id.toString()`, which a template converts by itself. */
export function convertedBy(call: CallExpression): Node | null | undefined {
  if (qualifiedNameOf(call.callee) === 'String') return call.arguments[0];
  return calleeName(call) === 'toString' && call.arguments.length === 0 ? calledOn(call) : null;
}
