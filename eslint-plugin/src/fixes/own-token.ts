/** A lock whose acquisitions have a token each, which every release and renewal compares. */
import type { Act, Lock, Locks } from '../locks/index.js';
import { contains, functionOf, functionsAround } from '../syntax/ast.js';
import type { Node } from '../types.js';
import type { Reason } from './by-hand.js';
import { compare, isOfHouse, isSeen, obstacleAt } from './compare.js';
import { byRuntime, byScript, waysFor, type Comparing, type Place, type Way } from './comparing.js';
import { comparisonWith } from './comparison.js';
import { hearingAt } from './hearing.js';
import { findObstacle } from './preconditions.js';
import { commonStatement, linesBefore, statementAround } from './place.js';
import { isString, removeUnreadConstants } from './pure.js';
import { dropsComment, replaceNode, type Edit, type Repair } from './repair.js';
import {
  isFixed,
  isOfFixedShape,
  isReadElsewhere,
  madeUnique,
  makerOf,
  recordIn,
  weakPartOf,
} from './stored-value.js';
import { declareInPlace, freeToken, givenTo, nameOf, type Parts, type Taking } from './token-parts.js';
import { otherBranches, otherRenewals, whereMeant, withAllReleases, type Written } from './unseen.js';

export interface OwnToken extends Place, Written {
  readonly locks: Locks;
  readonly lock: Lock;
  /** What is stored, where it is handed to a function that takes the lock. */
  readonly value?: Node | null;
}

/** The smallest edit first. */
export function* giveOwnToken(found: OwnToken): Generator<Repair | Reason | null> {
  const context = { ...found, lock: withAllReleases(found, found.lock) };
  const { sourceCode, lock } = context;
  if (lock.acquire && lock.elsewhere !== null) {
    yield 'callersToken';
    return;
  }
  const obstacle = findObstacle(context);
  if (obstacle) {
    yield obstacle;
    return;
  }
  const value = context.value ?? lock.acquire?.command?.value;
  const maker = lock.token.isUnique || !value ? null : makerOf(sourceCode, value);
  const always = { runtimeFound: true, title: 'ownToken' } as const;
  if (maker && value && (recordIn(maker) ? isComparedWhole(context) : lock.token.weak))
    yield { ...always, edits: [...renamed(context, value, maker)], safe: true };
  const weak = lock.token.weak && value ? weakPartOf(sourceCode, value) : null;
  if (weak) yield { ...always, edits: [replaceNode(weak, madeUnique(sourceCode, weak))], safe: true };
  if (value && isReadElsewhere(context, value)) {
    yield 'ownerRead';
    return;
  }
  if (value && isOfFixedShape(value)) return;
  for (const by of waysFor(context))
    for (const part of [context, ...ofOneFunction(context)]) yield* withToken(part, by);
  const functions = new Set([lock.acquire, ...lock.releases].map((act) => act && functionOf(act.call)));
  if (functions.size > 1) yield 'callersToken';
  if (lock.renewals.some(({ call }) => !hearingAt(sourceCode, call))) yield 'onTimer';
}

/** A `timestamp` that nothing else reads has another name once it is random. */
function renamed({ sourceCode }: OwnToken, value: Node, maker: Node): Edit[] {
  const made = madeUnique(sourceCode, maker);
  const statement = /time|date|now/i.test(sourceCode.getText(value)) ? statementAround(maker) : null;
  const token = freeToken(sourceCode, [value]);
  const edit = statement && declareInPlace(sourceCode, value, [value], statement, `${token} = ${made}`);
  return edit ? [edit, replaceNode(value, token)] : [replaceNode(maker, made)];
}

/** The function that takes the lock may give it back as well, beside others which do both on their own. */
function ofOneFunction(context: OwnToken): OwnToken[] {
  const { lock, locks } = context;
  const fn = lock.acquire && functionsAround(lock.acquire.call).at(-1);
  const isInside = ({ call }: Act): boolean => !!fn && contains(fn, call);
  const releases = lock.releases.filter(isInside);
  if (releases.length === 0) return [];
  const own = { ...lock, releases, renewals: lock.renewals.filter(isInside) };
  return [{ ...context, lock: own, locks: { ...locks, locks: [own] } }];
}

function* withToken(context: OwnToken, by: Way): Generator<Repair | Reason | null> {
  const { sourceCode, lock } = context;
  const parts = partsOf(context, by);
  if (!parts || typeof parts === 'string') {
    yield parts;
    return;
  }
  const { blind, comparing, takings } = parts;
  const isPlain = by === byScript;
  const isTold = !parts.isRight && !lock.token.weak;
  // Another file may want to know whose lock it is.
  const tellsOwner = isTold && takings.some(({ value }) => !isFixed(sourceCode, value));
  const isSafe = !isPlain && !tellsOwner && blind.every((act) => isSeen(sourceCode, act));
  const more = { isPlain, runtimeFound: comparing.runtimeFound };
  const edited = (edits: readonly Edit[] | null): readonly Edit[] | null =>
    edits?.some(({ range }) => dropsComment(sourceCode, range)) ? null : edits && withoutTwins(edits);
  for (const isOutside of [false, true]) {
    const edits = edited(inOneFunction(parts, isOutside));
    if (edits) yield { ...more, edits, safe: isSafe, title: 'ownToken' };
  }
}

/** Where a release looks at one field of a record, a further field tells it nothing. */
const isComparedWhole = ({ sourceCode, lock }: OwnToken): boolean =>
  lock.reads.every(({ call }) => comparisonWith(sourceCode, call) !== null);

/** Two commands of one statement bring the same lines. */
const withoutTwins = (edits: readonly Edit[]): Edit[] => [
  ...new Map(edits.map((edit) => [`${edit.range.join()} ${edit.text}`, edit])).values(),
];

function partsOf(context: OwnToken, by: Way): Parts | Reason | null {
  const { sourceCode, filename, locks, lock, value } = context;
  const written = [...lock.releases, ...lock.renewals];
  const seen = locks.locks.flatMap((other): Taking[] => {
    const { acquire, releases } = other;
    const stored = (other.acquire === lock.acquire ? value : null) ?? acquire?.command?.value;
    const isShared = other.acquire === lock.acquire || releases.some((release) => written.includes(release));
    return acquire && stored && isShared ? [{ act: acquire, value: stored }] : [];
  });
  const takings = [...seen, ...otherBranches(context, seen)];
  const more = otherRenewals(context, [...seen.map(({ act }) => act), ...written]);
  const acts = [...written, ...more].flatMap((act) => whereMeant(sourceCode, act, takings));
  if (written.length > 0 && acts.length === 0) return 'anyKey';
  // A function of the house that is handed the token looks at it by itself.
  const stored = new Set(takings.map((taking) => sourceCode.getText(taking.value)));
  const isGiven = ({ command, call }: Act): boolean =>
    command === null && call.arguments.some((given) => stored.has(sourceCode.getText(given)));
  const unguarded = acts.filter((act) => !act.compares && !isGiven(act));
  const looksInside = ({ compares, command }: Act): boolean =>
    compares && command !== null && !command.args.some((given) => stored.has(sourceCode.getText(given)));
  if (!lock.token.isUnique && acts.some(looksInside)) return 'ownerRead';
  const overwrites = ({ command }: Act): boolean =>
    command?.op === 'set' && !stored.has(command.value ? sourceCode.getText(command.value) : '');
  if (takings.length === 0) return lock.acquire ? obstacleAt(sourceCode, lock.acquire) : 'callersToken';
  if (takings.some(({ act: { command } }) => command && isOfHouse(command))) return 'otherClient';
  // What can't be written in another way goes on to delete unasked, as for all locks of a prefix.
  const obstacles = new Map(unguarded.map((act) => [act, obstacleAt(sourceCode, act)]));
  const blind = unguarded.filter((act) => !obstacles.get(act));
  if (blind.length < unguarded.length && blind.length === 0) return obstacles.values().next().value ?? null;
  if (blind.some(overwrites)) return null;
  if (blind.length === 0 && by !== byRuntime) return null;
  const comparing = blind.length > 0 ? by({ sourceCode, filename }, blind) : NOTHING;
  const isRight =
    takings.length === 1 &&
    (lock.token.isUnique || (lock.token.isOwn && takings.every((one) => isString(sourceCode, one.value))));
  const looks = lock.reads
    .flatMap(({ call }) => comparisonWith(sourceCode, call)?.token ?? [])
    .filter((token) => stored.has(sourceCode.getText(token)));
  const isWhole = blind.length === unguarded.length;
  const told = acts.filter((act) => !obstacles.get(act));
  return (
    comparing && { sourceCode, filename, takings, acts: told, blind, comparing, looks, isRight, isWhole }
  );
}

const NOTHING: Comparing = { edits: [], runtimeFound: true, tells: true, call: () => '', count: () => '' };

/**
 * The token is a constant of the function that takes the lock and gives it back.
 * @param isOutside does it stand before the loops, so that all their rounds share it?
 */
function inOneFunction(parts: Parts, isOutside: boolean): Edit[] | null {
  const { sourceCode, takings, acts, blind, comparing, looks, isRight } = parts;
  const calls = [...takings.map(({ act }) => act.call), ...acts.map(({ call }) => call), ...looks];
  const start = commonStatement(sourceCode, calls, isOutside);
  const [first] = takings;
  if (!start || !first || (isOutside && start === commonStatement(sourceCode, calls, false))) return null;
  const known = isRight ? nameOf(sourceCode, first.value, calls) : null;
  const token = known ?? freeToken(sourceCode, calls);
  const made = isRight ? sourceCode.getText(first.value) : madeUnique(sourceCode, first.value);
  const gone = [...takings.map(({ value }) => value), ...givenTo(parts, acts), ...looks];
  const declaration = `${token} = ${made}`;
  const inPlace = isRight ? null : declareInPlace(sourceCode, first.value, gone, start, declaration);
  const declared = known
    ? []
    : [
        inPlace ?? linesBefore(sourceCode, start, [`const ${declaration};`]),
        ...gone.map((node) => replaceNode(node, token)),
        ...(isRight || inPlace ? [] : removeUnreadConstants(sourceCode, gone)),
      ];
  const ends = blind.map((act) => compare(sourceCode, comparing, act, token, []));
  return ends.every((end) => end !== null) ? [...comparing.edits, ...declared, ...ends.flat()] : null;
}
