/** The token of a lock is the key to it. Can it be read in a log? */
import { expressionOf } from '../explore/expressions.js';
import type { LockContext } from '../explore/key-context.js';
import { leavesOf, type Value } from '../interpreter/values.js';

export function checkLoggedToken({
  baselineTrace,
  keyState: { value: token },
  traces,
  report,
}: LockContext): void {
  if (!isSecret(token)) return;
  for (const trace of [baselineTrace, ...traces])
    for (const log of trace.events)
      if (log.kind === 'log' && log.values.some((value) => shows(value, token)))
        report({ defect: 'loggedToken', site: expressionOf(token, log) ?? log.site, faultTrace: trace });
}

/** An id that is made once is meant to be read: it tells the instances apart. */
const isSecret = (token: Value): boolean =>
  leavesOf(token).some(
    (leaf) => leaf.kind === 'fresh' && leaf.source === 'unique' && leaf.created === 'perRequest',
  );

/** Functions whose answer shows all that they are given. */
const SHOWING = /(?:^|\.)(?:stringify|inspect|format|String|toString|trim|valueOf)$/;

/** Is all of the token in it, and not just a hash or the first letters? */
function shows(value: Value, token: Value, depth = 5): boolean {
  if (value.id === token.id) return true;
  if (depth === 0) return false;
  const inside = (part: Value): boolean => shows(part, token, depth - 1);
  switch (value.kind) {
    case 'template':
      return (
        partsOf(token).every((part) => value.parts.some(({ id }) => id === part.id)) ||
        value.parts.some(inside)
      );
    case 'list':
      return value.items.some(inside);
    case 'object':
      // A lease hides its token.
      return !value.open && [...value.properties.values()].some(inside);
    case 'unknown':
      return value.origin === 'computed' && SHOWING.test(value.name) && value.from.some(inside);
    default:
      return false;
  }
}

/** Of a text, what could be guessed doesn't count. */
const partsOf = (token: Value): readonly Value[] =>
  token.kind === 'template' ? token.parts.filter(({ kind }) => kind !== 'constant') : [token];
