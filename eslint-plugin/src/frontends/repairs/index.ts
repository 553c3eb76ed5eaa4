/** Repairs of a lock in a language whose hand writes them. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Reason } from '../../fixes/by-hand.js';
import type { Edit, Repair } from '../../fixes/repair.js';
import { closest } from '../syntax.js';
import type { FixContext } from '../traits.js';
import { endWhenRefused, hear, releaseWhenHeld } from './answers.js';
import type { FixEmitter } from './hand.js';
import { compareInRedis } from './given-token.js';
import { withToken, type Way } from './own-token.js';
import { callAt } from './places.js';
import { OF_TOKEN, type Title } from './titles.js';

const WAYS: readonly Way[] = ['madeWell', 'inVariable'];

/** @param open gives a new hand, which has written nothing yet */
export function repairsOf(root: Syntax, wrong: FixContext, open: () => FixEmitter): (Repair | Reason)[] {
  const { lock, finding } = wrong;
  const repair = (title: Title, write: (hand: FixEmitter) => readonly Edit[] | null): Repair[] => {
    const hand = open();
    const edits = write(hand);
    return edits ? [{ title, edits: [...edits, ...hand.added()], safe: false, runtimeFound: true }] : [];
  };
  const call = callAt(root, finding.site);
  const title = OF_TOKEN[finding.defect];
  if (title) {
    const known = repair(title, (hand) => compareInRedis(root, wrong, hand));
    if (!lock.acquire || lock.elsewhere !== null) return [...known, 'callersToken'];
    return [
      ...known,
      ...WAYS.flatMap((way) => repair(title, (hand) => withToken(root, wrong, hand, way))),
      'wholeLock',
    ];
  }
  switch (finding.defect) {
    case 'uncheckedRelease': {
      const key = lock.releases.find((act) => act.call === finding.site)?.key ?? '';
      return call ? repair('reportLoss', (hand) => hear(call, hand, hand.warn(key))) : [];
    }
    case 'uncheckedAcquire':
      // A handler would catch the new exception, and a `finally` would release the lock of another request.
      if (call && closest(call, ['try_statement'])) return ['whenBusy'];
      return call
        ? [
            ...repair('throwWhenBusy', (hand) => hear(call, hand, hand.refuse)),
            ...repair('throwWhenBusy', (hand) => endWhenRefused(call, hand)),
          ]
        : [];
    case 'releaseOfNothing':
      return call ? repair('whenHeld', (hand) => releaseWhenHeld(call, hand)) : [];
    case 'missingExpiry':
    case 'nonAtomicExpiry': {
      const late = finding.related && callAt(root, finding.related.site);
      return call ? repair(late ? 'setWithExpiry' : 'setWithLimit', (hand) => hand.expire(call, late)) : [];
    }
    default:
      return [];
  }
}
