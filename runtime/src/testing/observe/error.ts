import type { Exchange, Violation } from './observed-key.ts';

interface CallSite {
  readonly trace: { readonly place: string; readonly lines: readonly string[] };
}

/** A violation, in the shape that the public constructor takes. */
interface Hit {
  /** The offending command. */
  readonly sent: CallSite;
  /** Its sender's own acquire. */
  readonly asked: CallSite;
  readonly why: 'refused' | 'ended';
  readonly holder: CallSite;
  readonly isOneOfTwo: boolean;
}

/** A command deleted or extended another request's lock. The stack points to the line that sent it. */
export class ForeignLockError extends Error {
  readonly code = 'LOCKPROOF_FOREIGN_LOCK';
  /** The key of the lock. */
  readonly key: string;
  /** Where the rightful holder acquired the lock, such as `/shop/src/order.js:12:5`. */
  readonly takenAt: string;

  constructor(command: string, key: string, hit: Hit) {
    super(describeViolation(command, key, hit));
    this.name = 'ForeignLockError';
    this.key = key;
    this.takenAt = hit.holder.trace.place;
    this.stack = [`${this.name}: ${this.message}`, ...hit.sent.trace.lines].join('\n');
  }
}

function describeViolation(command: string, key: string, { asked, why, holder, isOneOfTwo }: Hit): string {
  const cause =
    why === 'refused'
      ? `was refused the lock at ${asked.trace.place}`
      : `had acquired the lock at ${asked.trace.place}, and its lease had ended`;
  const lock = `the lock that was taken at ${holder.trace.place}`;
  const event = isOneOfTwo
    ? `two requests sent ${command} ${key} from here, and only one of them held ${lock}: the other ${cause}`
    : `${command} ${key} hit ${lock}: the sender ${cause}`;
  return `${event}. Change a lock only in a script that first compares its token.`;
}

const toCallSite = ({ stack }: Exchange): CallSite => ({
  trace: { place: stack.location, lines: stack.lines },
});

export const createError = (
  key: string,
  { offender, claim, reason, holder, isAmbiguous }: Violation,
): ForeignLockError =>
  new ForeignLockError(offender.command, key, {
    sent: toCallSite(offender),
    asked: toCallSite(claim),
    why: reason === 'lost' ? 'ended' : reason,
    holder: toCallSite(holder),
    isOneOfTwo: isAmbiguous,
  });
