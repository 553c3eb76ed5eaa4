/** Finds the database transaction that a query runs in, and the point in the trace at which it commits. */
import { tracked } from '../../caches.ts';
import { decoratorsOf } from '../../interpreter/class-layout.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import type { Run } from '../../interpreter/run.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { fingerprint, propertyIn, type Value } from '../../interpreter/values.ts';
import { AMBIENT_DATABASE, TRANSACTION_DECORATOR } from '../../knowledge/orms.ts';
import { boundNames, lastName, type FunctionNode, type Node } from '../../syntax.ts';
import { queriesOf, someInput, type Query } from './queries.ts';

export interface Transaction {
  /** The indexes of its first event and of its commit. */
  readonly start: number;
  readonly end: number;
  /** The commit, or the call or decorator that implies it. */
  readonly commit: { readonly site: Node; readonly activation: Activation };
  /** Recognises the value that queries join it by; null if every query joins it. */
  readonly isHandle: ((value: Value) => boolean) | null;
  readonly begin: Query | undefined;
  /** True if it commits by itself inside another transaction. */
  readonly isIndependent: boolean;
}

/** The transaction whose commit makes a query's write visible. A nested transaction is only a savepoint. */
export function transactionOf(query: Query): Transaction | undefined {
  const { activation, run } = query.event.scope;
  const open = [...enclosingTransactions(activation), ...manualTransactions(run)]
    .filter(({ start, end }) => start < query.index && query.index < end)
    .sort((a, b) => b.start - a.start);
  let found: Transaction | undefined;
  for (const transaction of open)
    if (!found?.isIndependent && joins(found?.begin ?? query, transaction)) found = transaction;
  return found;
}

const joins = ({ receiver, args }: Query, { isHandle }: Transaction): boolean =>
  !isHandle || [...args, ...(receiver ? [receiver] : [])].some((value) => someInput(value, isHandle));

/** At this level the database itself rejects the second of two conflicting transactions. */
export const isSerializable = ({ begin }: Transaction): boolean =>
  begin?.args.some((arg) => /serializable/i.test(fingerprint(arg))) ?? false;

/** The event index at which a call is done, including a promise that it returns. */
export function completionOf({ fn, result, endedAt, run }: Activation): number {
  const settled = fn?.async || !result ? undefined : run.settledAt.get(result.id);
  return settled ?? (result?.kind === 'promise' && !fn?.async ? Infinity : (endedAt ?? Infinity));
}

const hasCallback = ({ args }: Query): boolean => args.some(({ kind }) => kind === 'function');

/** The transactions of the callbacks and decorated methods on a call stack. */
function* enclosingTransactions(innermost: Activation): Generator<Transaction> {
  const queries = queriesOf(innermost.run);
  for (let activation = innermost; activation.caller; activation = activation.caller) {
    const { fn, site, caller, depth } = activation;
    const end = completionOf(activation);
    const decorator = fn && findDecorator(fn);
    if (decorator) {
      const isIndependent = [...identifiersIn(decorator)].some((name) => /^requires_?new$/i.test(name));
      // A call has no event of its own, so its depth orders it among the other decorated calls.
      yield {
        start: -1 / depth,
        end,
        commit: { site: decorator, activation },
        isHandle: null,
        begin: undefined,
        isIndependent,
      };
    }
    const begin = queries.find(
      ({ operation, event }) =>
        operation === 'begin' && event.site === site && event.scope.activation === caller,
    );
    if (!begin) continue;
    const [name] = boundNames(fn?.params[0] ?? null);
    const isHandle = (value: Value): boolean =>
      value.kind === 'unknown' && value.origin === 'parameter' && value.name === name;
    const explicit = queries.find(
      ({ operation, index, receiver }) =>
        operation === 'commit' && index > begin.index && receiver && isHandle(receiver),
    );
    yield {
      start: begin.index,
      end: Math.min(end, explicit?.index ?? end),
      commit: { site: begin.event.site, activation: caller },
      isHandle: name ? isHandle : null,
      begin,
      isIndependent: false,
    };
  }
}

const findDecorator = ({ parent }: FunctionNode): Node | undefined =>
  decoratorsOf(parent).find(({ expression }) => TRANSACTION_DECORATOR.test(lastName(expression)));

/** Pairs each commit with its begin. Without one, as in SQLAlchemy, a transaction starts at the previous commit. */
const manualTransactions = tracked((run: Run): Transaction[] => {
  const open: Query[] = [];
  const lastEnd = new Map<string, number>();
  return queriesOf(run).flatMap((query) => {
    const { operation, receiver, event, index } = query;
    if (operation === 'begin' && !hasCallback(query)) open.push(query);
    if ((operation !== 'commit' && operation !== 'rollback') || !receiver) return [];
    const isHandle = (value: Value | undefined): boolean => value?.id === receiver.id;
    const at = open.findLastIndex((each) => isHandle(each.receiver) || each.results.some(isHandle));
    const [begin] = at < 0 ? [] : open.splice(at, 1);
    const start = begin?.index ?? lastEnd.get(receiver.id) ?? -1;
    lastEnd.set(receiver.id, index);
    if (operation === 'rollback') return [];
    const isAmbient =
      begin?.receiver?.kind === 'unknown' &&
      begin.receiver.origin === 'global' &&
      begin.receiver.name === AMBIENT_DATABASE;
    return {
      start,
      end: index,
      commit: { site: event.site, activation: event.scope.activation },
      isHandle: isAmbient ? null : isHandle,
      begin,
      isIndependent: !isAmbient || !!propertyIn(begin.args[0], 'independent'),
    };
  });
});
