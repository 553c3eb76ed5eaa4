/** Reports two locks that one path acquires as X, Y and another as Y, X. Each request then holds what the other needs. */
import { derivesFrom, leavesOf } from '../../interpreter/values.ts';
import { isSpecificPattern } from '../../models/redis/keys.ts';
import { lastName } from '../../syntax.ts';
import { acquireSite, reportOrder, type Section } from '../section/section.ts';
import { isAcquiredInside } from './nested-acquire.ts';

interface Nesting {
  readonly outer: Section;
  readonly inner: Section;
  /** The patterns of the locks that were acquired before both. */
  readonly gates: readonly string[];
}

export function checkLockOrder(sections: readonly Section[]): void {
  const nestings = findNestings(sections.filter(({ skips }) => !skips.has('lockOrder')));
  for (const nesting of nestings) {
    const { outer, inner } = nesting;
    const isOneFamily = outer.keyState.pattern === inner.keyState.pattern;
    const identity = isOneFamily ? 'symbolicKey' : 'pattern';
    if (outer.keyState.symbolicKey === inner.keyState.symbolicKey) continue;
    const opposite =
      nestings.find((other) => isOpposite(nesting, other, identity)) ??
      (isOneFamily && isSwappable(nesting) && nesting);
    if (opposite)
      reportOrder(
        outer,
        { defect: 'lockOrder', site: acquireSite(inner.keyState) },
        { counterpart: acquireSite(opposite.inner.keyState) },
      );
  }
}

function findNestings(sections: readonly Section[]): Nesting[] {
  const released = sections.filter(({ release, keyState }) => release && isSpecificPattern(keyState.pattern));
  return [...Map.groupBy(released, ({ baselineTrace }) => baselineTrace).values()]
    .flatMap((group) =>
      group.flatMap((inner) => {
        const held = group.filter((outer) => isAcquiredInside(outer, inner.keyState.acquire));
        return held.map((outer) => ({
          outer,
          inner,
          gates: held.flatMap(({ start, keyState }) => (start < outer.start ? keyState.pattern : [])),
        }));
      }),
    )
    .filter((nesting) => !isSorted(nesting));
}

const isOpposite = (a: Nesting, b: Nesting, identity: 'pattern' | 'symbolicKey'): boolean =>
  a.outer.keyState[identity] === b.inner.keyState[identity] &&
  a.inner.keyState[identity] === b.outer.keyState[identity] &&
  !a.gates.some((gate) => b.gates.includes(gate));

const variablesOf = ({ keyState }: Section) =>
  leavesOf(keyState.key).filter((leaf) => leaf.kind === 'unknown');

/** Heuristic: the names show that `transfer(from, to)` is also called with its arguments swapped. */
const isSwappable = ({ outer, inner, gates }: Nesting): boolean =>
  gates.length === 0 &&
  [outer, inner]
    .flatMap(variablesOf)
    .some(({ id, name }) =>
      [id.replaceAll('‹', ''), name].some((text) => /^(?:get)?(?:from|source|src|sender|payer)/i.test(text)),
    );

function isSorted({ outer, inner }: Nesting): boolean {
  const sorts = [...outer.baselineTrace.run.reachedCalls].some((call) =>
    /^(?:sort|toSorted|min$|localeCompare|compareTo)/i.test(lastName(call)),
  );
  return (
    sorts ||
    outer.baselineTrace.run.branches.some(
      ({ condition }) =>
        condition.kind === 'unknown' &&
        /^[<>]/.test(condition.name) &&
        [outer, inner].every((section) => variablesOf(section).some((part) => derivesFrom(condition, part))),
    )
  );
}
