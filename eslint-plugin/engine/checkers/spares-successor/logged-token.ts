/** Reports a lock token in a log, whose readers could release the lock with it. */
import { expressionOf } from '../../explore/expressions.ts';
import type { Value } from '../../interpreter/values.ts';
import { listRandomParts } from '../../lock/stored-value.ts';
import type { KeyContext } from '../context.ts';

export function checkLoggedToken({ skips, baselineTrace, keyState, traces, report }: KeyContext): void {
  const token = keyState.value;
  if (skips.has('loggedToken') || !isSecret(token)) return;
  for (const trace of [baselineTrace, ...traces])
    for (const log of trace.events)
      if (log.kind === 'log' && log.values.some((value) => reveals(value, token)))
        report({ defect: 'loggedToken', site: expressionOf(token, log) ?? log.site, faultTrace: trace });
}

/** A per-process id is meant to be logged. */
const isSecret = (token: Value): boolean => listRandomParts(token).some(({ source }) => source === 'unique');

/** Functions whose result contains their whole input. */
const FORMATTERS = /(?:^|\.)(?:stringify|inspect|format|String|toString|trim|valueOf)$/;

/** True if the value contains the whole token, not just a hash or a prefix. */
function reveals(value: Value, token: Value, depth = 5): boolean {
  if (value.id === token.id) return true;
  if (depth === 0) return false;
  const inside = (part: Value): boolean => reveals(part, token, depth - 1);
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
      return value.origin === 'computed' && FORMATTERS.test(value.name) && value.from.some(inside);
    default:
      return false;
  }
}

/** The constant parts of a token are not secret. */
const partsOf = (token: Value): readonly Value[] =>
  token.kind === 'template' ? token.parts.filter(({ kind }) => kind !== 'constant') : [token];
