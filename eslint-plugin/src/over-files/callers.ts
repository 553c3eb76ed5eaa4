/** Everybody who calls both functions of a lock: the lease that the one answers goes to the other. */
import type ts from 'typescript';
import { freeName, handOver, type Handover } from './functions.js';
import { hold, type Held } from './hold.js';
import { functionAround, Obstacle, type Change, type Ts } from './nodes.js';

/** A call that gives the lock back, and how its arguments change. */
export interface GivingBack {
  readonly call: ts.CallExpression;
  readonly handover: Handover;
}

interface Taking {
  readonly call: ts.CallExpression;
  readonly name: string;
  readonly releases: GivingBack[];
}

/** @throws {Obstacle} at a call that gives back what nobody has taken within sight */
export function passLeases(
  ts: Ts,
  takes: readonly ts.CallExpression[],
  releases: readonly GivingBack[],
): Change[] {
  const takings = takes.map((call, index): Taking => {
    const near = takes.slice(0, index).filter((other) => sees(ts, call, other) || sees(ts, other, call));
    const fn = functionAround(ts, call) ?? call.getSourceFile();
    return { call, name: freeName(fn, near.length + 1), releases: [] };
  });
  for (const release of releases) {
    const taking = takingFor(ts, release.call, takings);
    if (!taking) throw new Obstacle(release.call);
    taking.releases.push(release);
  }
  return takings.flatMap(({ call, name, releases: own }) => {
    const isKept = own.length > 0;
    const held = hold(ts, { call, text: call.getText(), answersLease: false, isKept, name });
    return [...held.changes, ...own.map((release) => giveLease(release, name, held))];
  });
}

/** The call that took what is given back: around it, of the same thing, and the first that is not given back yet. */
function takingFor(ts: Ts, release: ts.CallExpression, takings: readonly Taking[]): Taking | undefined {
  const around = takings.filter(({ call }) => sees(ts, release, call));
  const same = around.filter(({ call }) =>
    release.arguments.every((given, index) => call.arguments[index]?.getText() === given.getText()),
  );
  return same.find((taking) => taking.releases.length === 0) ?? same[0];
}

/** Does a place stand in the function of a call, or in one within? */
function sees(ts: Ts, place: ts.Node, call: ts.Node): boolean {
  const fn = functionAround(ts, call) ?? call.getSourceFile();
  return ts.findAncestor(place, (node) => node === fn) !== undefined;
}

function giveLease({ call, handover }: GivingBack, name: string, { scope }: Held): Change {
  const isKnown = scope && scope.getStart() <= call.getStart() && call.getEnd() <= scope.getEnd();
  if (!isKnown) throw new Obstacle(call);
  const { arguments: list } = call;
  const given = list.map((argument) => argument.getText());
  const text = handOver(given, name, handover).join(', ');
  // The user's own line breaks around them stay.
  const [start, end] = [list[0]?.getStart() ?? list.pos, list.at(-1)?.getEnd() ?? list.end];
  return { file: call.getSourceFile().fileName, start, end, text };
}
