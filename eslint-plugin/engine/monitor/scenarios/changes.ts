/** Tells the work that changes something from that which only reads, waits or answers. */
import { isWritingQuery } from '../../checkers/section/traced-work.ts';
import type { Trace } from '../../explore/trace.ts';
import { isResponseName } from '../../knowledge/writes.ts';
import type { Work } from '../../lock/work.ts';
import { queriesOf, type Query } from '../../models/databases/queries.ts';
import { receiverName } from '../../syntax.ts';

export const queryOf = ({ start }: Work, { run }: Trace): Query | undefined =>
  queriesOf(run).find(({ index }) => index === start);

export function isChange(work: Work, trace: Trace): boolean {
  if (work.kind === 'command') return !work.isRead;
  const query = work.kind === 'call' || work.kind === 'callback' ? queryOf(work, trace) : undefined;
  return !!query && isWritingQuery(query) && !isResponse(query);
}

export const isResponse = ({ calls }: Query): boolean =>
  calls.some((call) => isResponseName(receiverName(call.site)) || isResponseName(call.name));

/** The same call in another run, or an equal one in another place. */
export const isAmong = (work: Work, others: readonly Work[]): boolean =>
  others.some(
    (other) =>
      other.id === work.id || (other.site === work.site && other.activation.site === work.activation.site),
  );
