/** The parts of a lock, as they stand in a file. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Act, Lock } from '../../locks/index.js';
import { closest, contains } from '../syntax.js';
import type { FixContext } from '../traits.js';
import type { FixEmitter, Sent } from './hand.js';
import { callAt, callsOf } from './places.js';

export interface Parts {
  readonly hand: FixEmitter;
  readonly root: Syntax;
  readonly lock: Lock;
  readonly takings: readonly Taking[];
  /** What acts on the lock whoever holds it. */
  readonly blind: readonly Sent[];
  /** Other places with what is stored, which ask whose lock it is. */
  readonly looks: readonly Syntax[];
}

export interface Taking extends Sent {
  readonly value: Syntax;
}

/** Null where a repair can't write one of the commands anew. */
export function partsOfLock(root: Syntax, { lock, locks }: FixContext, hand: FixEmitter): Parts | null {
  const written = [...lock.releases, ...lock.renewals];
  const acquires = locks.flatMap((other) =>
    other.acquire && (other === lock || other.releases.some((act) => written.includes(act)))
      ? [other.acquire]
      : [],
  );
  const sentBy = (act: Act): Sent | null => {
    const call = callAt(root, act.call);
    return call && hand.sentBy(call);
  };
  const takings = acquires.map(sentBy).map((sent) => {
    const [value] = sent?.does === 'takes' ? sent.rest : [];
    return sent && value ? { ...sent, value } : null;
  });
  const blind = written.filter(({ compares }) => !compares).map(sentBy);
  if (!takings.every((one) => one !== null) || !blind.every((one) => one !== null)) return null;
  return { hand, root, lock, takings, blind, looks: looksAt(takings, lock, root, hand) };
}

function looksAt(takings: readonly Taking[], lock: Lock, root: Syntax, hand: FixEmitter): Syntax[] {
  const comparing = callsOf(
    root,
    [...lock.releases, ...lock.renewals].filter(({ compares }) => compares),
  );
  const scopes = [...comparing, ...callsOf(root, lock.reads)].map(
    (call) => closest(call, hand.functions) ?? root,
  );
  const isLook = (node: Syntax): boolean =>
    comparing.some((call) => contains(call, node)) ||
    (isCompared(node, hand) && scopes.some((scope) => contains(scope, node)));
  return takings.flatMap(({ value }) =>
    root.descendantsOfType(value.type).filter((node) => node.text === value.text && isLook(node)),
  );
}

/** With something, and not only to know whether there is any. */
const isCompared = ({ id, parent }: Syntax, { comparisons, sidesOf }: FixEmitter): boolean =>
  [parent, parent?.parent].some((around) => {
    const sides = around && comparisons.includes(around.type) ? sidesOf(around) : [];
    return sides.some((side) => side.id === id) && !sides.some(isNothing);
  });

/** `None`, `null` */
export const isNothing = ({ type }: Syntax): boolean => /^(?:none|null_literal)$/.test(type);
