/**
 * Tells the runtime of a hand-written SET, wherever that is. This starts nothing, so the other callers of a shared helper stay as
 * they are.
 *
 *                                                     trackLease(redis, key, token, seconds * 1000);
 *     await redis.set(key, token, 'EX', seconds, 'NX');   await redis.set(key, token, 'EX', seconds, 'NX');
 */
import { SHORTEST_TTL_MS } from 'lockproof-engine';
import { ancestorsOf, contains, isLoop } from 'lockproof-engine/syntax';
import type { WorkSection } from '../../../locks/work/index.ts';
import { functionOf, isOptionalChain } from '../../../semantic/syntax/ast.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { isTrackLeaseCall } from '../../../semantic/redis/runtime-calls.ts';
import { findFile, hasNodeOfType, nodesIn, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import type { Node } from '../../../support/types.ts';
import { decline, type Caveat, type DraftEdit } from '../../draft/index.ts';
import { identifyClient } from '../command/client.ts';
import { ttlOf } from '../command/operands.ts';
import { findClientDoubts } from '../tests/index.ts';
import { insertAfter, lines, replaceRange, withParentheses, writeCall } from '../text/edits.ts';
import type { Names } from '../text/names.ts';
import { addBraces, findInsertionPlace, insertStatement, isConditionalIn } from './check-site.ts';

interface TrackedSet {
  readonly key: Node;
  /** Empty if the fix of another lock has tracked the SET. */
  readonly edits: readonly DraftEdit[];
  readonly caveats: readonly Caveat[];
}

export function trackSet({ key: { keyState }, lock, acquire }: WorkSection, names: Names): TrackedSet {
  const { site } = keyState.acquire;
  const command = findFile(site)?.facts().commandOf.get(site);
  const { receiver: client, value, keys: [key] = [] } = command ?? {};
  const ttl = command?.op === 'set' && command.options.nx && ttlOf({ command, wrappers: [] });
  if (!ttl || !key || !value) decline('notPlainAcquire', site);
  if ((lock.ttl?.ms ?? Infinity) < SHORTEST_TTL_MS) decline('unknownDuration', site);
  const { certainty } = identifyClient(command);
  if (!client || isOptionalChain(site)) decline('otherClient', site);
  const caveats = findClientDoubts(command.call, acquire);
  if (certainty === 'guessed') caveats.push({ change: 'unknownClient' });
  const place = findInsertionPlace(site);
  const siblings = statementsIn(place.parent) ?? [];
  const previous = siblings[siblings.indexOf(place) - 1];
  if (previous?.type === 'ExpressionStatement' && isTrackLeaseCall(previous.expression))
    return { key, edits: [], caveats };
  const beforeRetry = findEndOfAttempt(site, place);
  for (const repeated of [command.options.ttl?.node, ...(beforeRetry ? [client, key, value] : [])])
    if (repeated && !isPure(repeated)) decline('sideEffect', repeated);

  const declarations: string[] = [];
  const edits: DraftEdit[] = [];
  const quote = (node: Node, ...wanted: [string, string]): string => {
    if (isPure(node)) return textOf(node);
    const name = names.declare(functionOf(node) ?? place, ...wanted);
    declarations.push(`const ${name} = ${textOf(node)};`);
    edits.push(replaceRange(node, withParentheses(node), name));
    return name;
  };
  const args = [
    quote(client, 'client', 'redisClient'),
    quote(key, 'key', 'redisKey'),
    quote(value, 'value', 'redisValue'),
  ];
  const call = `${writeCall(names.import(place, 'trackLease'), [...args, ttl.text])};`;
  if (beforeRetry && statementsIn(beforeRetry.parent)) edits.push(insertAfter(beforeRetry, call));
  else if (beforeRetry) edits.push(...addBraces(beforeRetry, [], [call]));
  return { key, edits: [...insertStatement(place, lines(...declarations, call)), ...edits], caveats };
}

/**
 * The last statement of a loop that sends the SET in its condition, since each attempt has its own deadline. Declines unless a
 * statement there, or in front of `place`, runs directly before each SET.
 */
function findEndOfAttempt(site: Node, place: Node): Node | undefined {
  const loop = ancestorsOf(site).find((node) => isLoop(node) && contains(place, node));
  const last = loop?.type === 'WhileStatement' ? (statementsIn(loop.body) ?? [loop.body]).at(-1) : undefined;
  const missesRetry = loop && (!last || hasNodeOfType(loop, 'ContinueStatement'));
  // A condition may be what shows that the client exists.
  const isGuarded = isConditionalIn(place, site);
  const waitsFirst = nodesIn(place).some(
    (node) => node.type === 'AwaitExpression' && node.range[1] <= site.range[0],
  );
  return isGuarded || waitsFirst || missesRetry ? decline('setInExpression', site) : last;
}
