/** Reads a run's external calls as database queries. A chain such as `knex('seats').where(…).update(…)` is one query. */
import { tracked } from '../../caches.ts';
import type { Run, TraceEvent } from '../../interpreter/run.ts';
import { partsOf, propertyIn, somePart, type Value } from '../../interpreter/values.ts';
import {
  isStoreName,
  nounOf,
  operationOfMethod,
  operationOfSql,
  type Operation,
} from '../../knowledge/orms.ts';
import { calledName, receiverName, type Node } from '../../syntax.ts';
import type { Command } from '../redis/server.ts';
import { sqlIn } from './updates.ts';

export interface Query {
  /** Undefined for a call that is not recognised. */
  readonly operation: Operation | undefined;
  /** The last call of the chain, and its index in the trace. */
  readonly event: TraceEvent;
  readonly index: number;
  /** The chain, first call first. */
  readonly calls: readonly TraceEvent[];
  /** The value that the chain starts from. */
  readonly receiver: Value | undefined;
  readonly args: readonly Value[];
  readonly results: readonly Value[];
  readonly sql: string | null;
  /** Candidate names of the table. */
  readonly nouns: readonly string[];
  /** True if more than the method's name shows that this is a database. */
  readonly isCertain: boolean;
}

type Chain = Pick<Query, 'calls' | 'event' | 'index'>;

export const isWrite = ({ operation }: Query): boolean => operation === 'insert' || operation === 'update';

export const methodOf = ({ site, name }: TraceEvent): string =>
  calledName(site) || name.slice(name.lastIndexOf('.') + 1);

export const queriesOf = tracked(({ events }: Run): Query[] => {
  const chains: Chain[] = [];
  for (const [index, event] of events.entries()) {
    if (event.kind !== 'call' || !event.result || event.name.startsWith('new ')) continue;
    const at = isChained(event.site)
      ? chains.findLastIndex((chain) => chain.event.result === event.self)
      : -1;
    const [previous] = at < 0 ? [] : chains.splice(at, 1);
    chains.push({ calls: [...(previous?.calls ?? []), event], event, index });
  }
  return chains.map(describeChain);
});

/** The Redis model takes any `get(id)` for a GET, although its receiver may be a repository. */
export function readsAmong(commands: readonly Command[], { events }: Run): Query[] {
  return commands.flatMap(({ name, reply, eventIndex: index }) => {
    const sent = events[index];
    if (name !== 'get' || reply?.kind !== 'unknown' || !sent) return [];
    const event = { ...sent, result: reply };
    const query = describeChain({ calls: [event], event, index });
    return query.nouns.some((noun) => /redis|valkey|kv/.test(noun)) ? [] : query;
  });
}

/** The frontends await every link of a chain. */
const isChained = (site: Node): boolean =>
  site.type === 'CallExpression' &&
  site.callee.type === 'MemberExpression' &&
  /^(?:Call|Await)Expression$/.test(site.callee.object.type);

/** A chain performs the first of these that it contains. */
const PRECEDENCE: readonly Operation[] = [
  'commit',
  'rollback',
  'begin',
  'update',
  'insert',
  'lockRow',
  'reload',
  'read',
];

/** `createQueryBuilder()` inserts nothing, and `getRepository(Order)` reads nothing. */
const isBuilder = (method: string): boolean =>
  /(?:builder|runner|repository|query|connection|client|parameters?)$/i.test(method) &&
  !/^query$/i.test(method);

function describeChain({ calls, event, index }: Chain): Query {
  const [first = event] = calls;
  const receiver = first.self ?? first.callee;
  const args = calls.flatMap(({ values }) => values);
  const sql =
    calls.map(({ values }) => sqlIn(values[0])).find((text) => text && operationOfSql(text)) ?? null;
  const methods = calls.map(methodOf).filter((method) => !isBuilder(method));
  const operations = sql ? [operationOfSql(sql)] : methods.map(operationOfMethod);
  if (operations.includes('read') && args.some((arg) => propertyIn(arg, 'lock'))) operations.push('lockRow');
  const owners = [...namesOf(first.self), receiverName(first.site)];
  const names = sql
    ? [/\b(?:from|into|update)\s+(?:\w+\.)?["`]?(\w+)/i.exec(sql)?.[1] ?? '']
    : [
        owners.find((name) => name && name !== 'objects') ?? '',
        ...calls
          .filter((call) => call === first || /^(?:from|into)$/.test(methodOf(call)))
          .map(tableArgument),
        ...methods.filter((method) => /[a-z][A-Z_]/.test(method) && operationOfMethod(method)),
      ];
  return {
    operation: PRECEDENCE.find((operation) => operations.includes(operation)),
    event,
    index,
    calls,
    receiver,
    args,
    results: calls.flatMap(({ result }) => result ?? []),
    sql,
    nouns: names.map(nounOf).filter(Boolean),
    isCertain:
      sql !== null ||
      [...owners, ...namesOf(receiver)].some(isStoreName) ||
      args.some((arg) => propertyIn(arg, 'where')),
  };
}

/** `seat` and `prisma` for `prisma.seat`. It stops at a call, whose result is data rather than a store. */
const namesOf = (value: Value | null | undefined): string[] =>
  value?.kind === 'unknown' && value.origin !== 'result' ? [value.name, ...namesOf(value.from[0])] : [];

/** `knex('seats')`, `manager.findOne(Seat, …)` */
function tableArgument({ values: [first] }: TraceEvent): string {
  if (first?.kind === 'unknown' && first.origin === 'import') return first.name;
  if (first?.kind === 'class') return first.node.id?.name ?? '';
  return first?.kind === 'constant' && typeof first.value === 'string' && /^\w+$/.test(first.value)
    ? first.value
    : '';
}

const MAX_DEPTH = 10;

/** Tests a value and everything that it was computed from, except the inputs of the values in `boundary`. */
export const someInput = (
  value: Value,
  test: (input: Value) => boolean,
  boundary: (input: Value) => boolean = () => false,
): boolean => somePart(value, test, (part) => (boundary(part) ? null : inputsOf(part)), MAX_DEPTH);

function inputsOf(value: Value): Iterable<Value> | null {
  if (value.kind === 'unknown') return value.origin === 'field' ? null : value.from;
  if (value.kind === 'object' && value.spread) return [...value.properties.values(), value.spread];
  return value.kind === 'promise' ? null : partsOf(value);
}
