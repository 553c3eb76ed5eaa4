/**
 * Tells the runtime of a hand-written SET, wherever that is. This starts nothing, so the other callers of a shared helper stay as
 * they are.
 *
 *                                                     trackLease(redis, key, token, seconds * 1000);
 *     await redis.set(key, token, 'EX', seconds, 'NX');   await redis.set(key, token, 'EX', seconds, 'NX');
 */
import { SHORTEST_TTL_MS } from 'lockproof-engine';
import { ancestorsOf, contains, isLoop } from 'lockproof-engine/syntax';
import type { WorkSection } from '../../../locks/work/index.js';
import { functionOf, isOptionalChain } from '../../../semantic/ast.js';
import { conditionsOf } from '../../../semantic/reply-uses.js';
import { isTrackLeaseCall } from '../../../semantic/runtime-calls.js';
import { findFile, nodesIn, spanOf, textOf } from '../../../semantic/sources.js';
import { statementsIn } from '../../../semantic/statements.js';
import type { Node } from '../../../support/types.js';
import { catchObstacle, Obstacle, type Caveat, type DraftEdit } from '../../plan/draft.js';
import { ttlOf } from '../command/operands.js';
import { identifyClient } from '../command/client.js';
import { findClientDoubts } from '../tests/index.js';
import { writeCall, insertAfter, lines, replaceRange, withParentheses } from '../text/edits.js';
import type { Names } from '../text/names.js';
import { isPure } from '../../../semantic/purity.js';
import { addBraces, findInsertionPlace, insertStatement } from './check-site.js';

export interface TrackedSet {
  readonly operands: Readonly<Record<'client' | 'key' | 'value', Node>>;
  readonly ttlMs: string;
  /** The statement or arrow function's body with the SET; null if the fix of another lock has tracked it. */
  readonly place: Node | null;
  /** The last statement of a loop that sends the SET in its condition. Each attempt has its own deadline. */
  readonly beforeRetry: Node | null;
  readonly caveats: readonly Caveat[];
}

export function matchSet({ key: { keyState }, lock, acquire }: WorkSection): TrackedSet | Obstacle {
  const { site } = keyState.acquire;
  const command = findFile(site)?.facts().commandOf.get(site);
  const { receiver: client, value, keys: [key] = [] } = command ?? {};
  const ttl = command?.op === 'set' && command.options.nx && ttlOf({ command, wrappers: [] });
  if (!ttl || !key || !value) return new Obstacle('notPlainAcquire', spanOf(site));
  if ((lock.ttl?.ms ?? Infinity) < SHORTEST_TTL_MS) return new Obstacle('unknownDuration', spanOf(site));
  const identified = catchObstacle(() => identifyClient(command));
  if (identified instanceof Obstacle) return identified;
  if (!client || isOptionalChain(site)) return new Obstacle('otherClient', spanOf(site));
  const caveats: Caveat[] = [...findClientDoubts(command.call, acquire)];
  if (identified.certainty === 'guessed') caveats.push({ change: 'unknownClient' });
  const set = { operands: { client, key, value }, ttlMs: ttl.text, caveats };
  const place = findInsertionPlace(site);
  const siblings = statementsIn(place.parent) ?? [];
  const previous = siblings[siblings.indexOf(place) - 1];
  if (previous?.type === 'ExpressionStatement' && isTrackLeaseCall(previous.expression))
    return { ...set, place: null, beforeRetry: null };
  const around = [site, ...ancestorsOf(site)].filter((node) => contains(place, node));
  const loop = around.find(isLoop);
  const beforeRetry =
    loop?.type === 'WhileStatement' ? (statementsIn(loop.body) ?? [loop.body]).at(-1) : null;
  // A condition may be what shows that the client exists.
  const isGuarded = around.some((node) => node !== place && conditionsOf(node).length > 0);
  const waitsFirst = nodesIn(place).some(
    (node) => node.type === 'AwaitExpression' && node.range[1] <= site.range[0],
  );
  if (
    isGuarded ||
    waitsFirst ||
    (loop && (!beforeRetry || nodesIn(loop).some(({ type }) => type === 'ContinueStatement')))
  )
    return new Obstacle('setInExpression', spanOf(site));
  const repeated = [command.options.ttl?.node, ...(loop ? [client, key, value] : [])].find(
    (node) => node && !isPure(node),
  );
  return repeated
    ? new Obstacle('sideEffect', spanOf(repeated))
    : { ...set, place, beforeRetry: beforeRetry ?? null };
}

export function writeSet({ operands, ttlMs, place, beforeRetry }: TrackedSet, names: Names): DraftEdit[] {
  if (!place) return [];
  const declarations: string[] = [];
  const edits: DraftEdit[] = [];
  const args = Object.entries(operands).map(([role, node]) => {
    if (isPure(node)) return textOf(node);
    const name = names.declare(
      functionOf(node) ?? place,
      role,
      `redis${role.charAt(0).toUpperCase()}${role.slice(1)}`,
    );
    declarations.push(`const ${name} = ${textOf(node)};`);
    edits.push(replaceRange(node, withParentheses(node), name));
    return name;
  });
  const call = `${writeCall(names.import(place, 'trackLease'), [...args, ttlMs])};`;
  if (beforeRetry)
    edits.push(
      ...(statementsIn(beforeRetry.parent)
        ? [insertAfter(beforeRetry, call)]
        : addBraces(beforeRetry, [], [call])),
    );
  return [...insertStatement(place, lines(...declarations, call)), ...edits];
}
