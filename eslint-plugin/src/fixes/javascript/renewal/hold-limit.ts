/**
 * Limits a renewal. Without a limit, work that hangs would keep the lock for ever, whereas the TTL used to free it.
 *
 *     { ttlMs: TTL_MS, renew: true, maxHoldMs: 10 * TTL_MS }
 */
import { propertyName } from 'lockproof-engine/syntax';
import type { WorkSection } from '../../../locks/work/index.ts';
import { calledOn, propertyValue, unwrap } from '../../../semantic/syntax/ast.ts';
import { evaluateString, identityOf } from '../../../semantic/strings/evaluate.ts';
import { findFile, isTypeScript, nodesIn, textOf } from '../../../semantic/sources.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { operandText } from '../text/edits.ts';
import { isReadableAt, liftToOwner } from './operands.ts';

/** Long enough for work that is merely slow. */
const TTLS_PER_HOLD = 10;
/** For a TTL that only a helper knows. A limit below the TTL would stop healthy work, so this one is generous. */
const FALLBACK_MS = 3_600_000;

interface Ttl {
  readonly node: Node;
  readonly msPerUnit: number;
  /** True if a default of `createLocks` may stand in for `undefined`. */
  readonly isOptional: boolean;
}

/**
 * The option, as a list that is empty if the lease has a limit already.
 * @param place where the option is evaluated
 */
export function writeHoldLimit(section: WorkSection, place: Node): string[] {
  const { site, written } = section.key.keyState.acquire;
  if (site.type !== 'CallExpression') return [];
  // The receiver of `locks.acquire(key)` may have a default from `createLocks`.
  const hasLimit =
    written.some((value) => value.kind === 'object' && value.properties.has('maxHoldMs')) ||
    nodesIn(resolve(calledOn(site) ?? site.callee)).some((node) => propertyName(node) === 'maxHoldMs');
  if (hasLimit) return [];
  if (section.longestWaitMs > 0) return [`maxHoldMs: ${TTLS_PER_HOLD * section.longestWaitMs}`];
  const ttl = findTtl(site);
  const fallback = Math.max(FALLBACK_MS, TTLS_PER_HOLD * (section.lock.ttl?.ms ?? 0));
  return [`maxHoldMs: ${(ttl && writeMultiple(section, ttl, place)) ?? fallback}`];
}

function findTtl(site: CallExpression): Ttl | null {
  const command = findFile(site)?.facts().commandOf.get(site);
  if (command?.op === 'set') {
    const { ttl } = command.options;
    return ttl && { node: ttl.node, msPerUnit: ttl.unit === 's' ? 1000 : 1, isOptional: false };
  }
  const node = propertyValue(resolve(site.arguments.at(-1) ?? site), 'ttlMs');
  return node ? { node, msPerUnit: 1, isOptional: !!calledOn(site) } : null;
}

/** Null if the TTL is neither a constant nor readable at the place. */
function writeMultiple(section: WorkSection, ttl: Ttl, place: Node): string | null {
  const { msPerUnit, isOptional } = ttl;
  const node = liftToOwner(section, ttl.node);
  if (node && unwrap(node).type !== 'Literal' && isReadableAt(node, place)) {
    const isNumber = hasType(node, 'number');
    if (isOptional && !isNumber) return null;
    const isProduct = node.type === 'BinaryExpression' && node.operator === '*';
    const amount =
      isTypeScript(node) && !isNumber ? `Number(${textOf(node)})` : (isProduct ? textOf : operandText)(node);
    return `${TTLS_PER_HOLD} * ${amount}${msPerUnit === 1 ? '' : ` * ${msPerUnit}`}`;
  }
  const amount = Number(identityOf(evaluateString(node ?? ttl.node)));
  return amount > 0 ? String(TTLS_PER_HOLD * amount * msPerUnit) : null;
}
