/** Relates two queries: whether they concern one record, and which of its fields they use and change. */
import type { TraceEvent } from '../../interpreter/run.ts';
import { leavesOf, propertyIn, type Value } from '../../interpreter/values.ts';
import { isIdentityNoun, isStateNoun, nounOf, operationOfMethod } from '../../knowledge/orms.ts';
import { receiverName } from '../../syntax.ts';
import { methodOf, someInput, type Query } from './queries.ts';

/** Members and methods that lead from a result to its record. */
const UNWRAPS = /^(?:\d*|item|rows|data|length|rowCount|get|orElse\w*|isPresent|isEmpty|toObject|toJSON)$/;

/** Heuristic: functions that return their argument's record in another form. */
const RECODES = /^(?:(?:de|en)(?:crypt|code)|(?:de)?seriali[sz]e)/;

/** True for the result of a query, or a row of it. */
function isResultOf(value: Value | null | undefined, query: Query): boolean {
  if (value?.kind !== 'unknown') return false;
  if (query.results.some(({ id }) => id === value.id)) return true;
  if (RECODES.test(value.name)) return value.from.some((given) => isResultOf(given, query));
  return (
    value.origin !== 'computed' &&
    (UNWRAPS.test(value.name) || value.id.endsWith(']›')) &&
    isResultOf(value.from[0], query)
  );
}

/** The fields of a query's result that a value depends on; `''` stands for the result as a whole. */
export function fieldsUsed(value: Value, query: Query): string[] {
  const fieldOf = (part: Value): string | null => {
    if (isResultOf(part, query)) return '';
    const isMember =
      part.kind === 'unknown' && (part.origin === 'member' || /^(?:[gG]et|is)[A-Z]/.test(part.name));
    return isMember && isResultOf(part.from[0], query) ? nounOf(part.name) || part.name : null;
  };
  const fields: string[] = [];
  const collect = (part: Value): boolean => {
    const field = fieldOf(part);
    if (field !== null) fields.push(field);
    return field !== null;
  };
  someInput(value, () => false, collect);
  return fields;
}

/** A command's event has no receiver, so that is compared by name. */
export const isSameReceiver = (a: Query, b: Query): boolean =>
  a.receiver && b.receiver
    ? a.receiver.id === b.receiver.id
    : receiverName(a.event.site) === receiverName(b.event.site);

export const isSameTable = (a: Query, b: Query): boolean =>
  a.nouns.some((noun) => b.nouns.includes(noun)) ||
  (a.nouns.length + b.nouns.length === 0 && isSameReceiver(a, b));

/** `order.save()`, `orders.save(order)` */
export const savesResultOf = (write: Query, read: Query): boolean =>
  [write.receiver, ...write.args.map((arg) => (arg.kind === 'object' ? arg.spread : arg))].some((value) =>
    isResultOf(value, read),
  ) &&
  write.calls.some((call) =>
    /^(?:save|updates?|merge|reload|refresh|(?:in|de)crement)(?:$|By|And|_from)/i.test(methodOf(call)),
  );

/** Also looks into a spread, and into conditions such as Drizzle's `eq(seats.id, id)`. */
const operandsOf = (value: Value): Value[] =>
  [...leavesOf(value), ...(value.kind === 'object' && value.spread ? [value.spread] : [])].flatMap((leaf) =>
    leaf.kind === 'unknown' && /^(?:eq|and)$/.test(leaf.name) ? leaf.from.flatMap(operandsOf) : leaf,
  );

export function sharesId(read: Query, other: Query): boolean {
  const given = read.args.flatMap(operandsOf);
  const variables = given.filter((leaf) => leaf.kind === 'unknown' && leaf.path.length === 0);
  const ids = new Set((variables.length > 0 ? variables : given).map(({ id }) => id));
  return other.args
    .flatMap(operandsOf)
    .some((leaf) => ids.has(leaf.id) || isResultOf(leaf, read) || fieldsUsed(leaf, read).includes('id'));
}

export function isSameRecord(read: Query, write: Query): boolean {
  if (write.operation === 'commit')
    return isSameReceiver(read, write) && assignmentsOf(write, read).length > 0;
  if (savesResultOf(write, read)) return read.calls.length > 1 || read.args.length > 0;
  return (
    !isResultOf(write.receiver, read) &&
    (isSameTable(read, write) || setsFieldOf(write, read)) &&
    sharesId(read, write)
  );
}

/** `repository.updateBalance(id, account.balance - 1)` after `account = repository.getAccount(id)`. */
const setsFieldOf = (write: Query, read: Query): boolean =>
  isSameReceiver(read, write) &&
  write.args.some((arg) => fieldsUsed(arg, read).some((field) => write.nouns.includes(field)));

/** The changes to a loaded entity that a write stores. A session, as in SQLAlchemy, stores them at its commit. */
function assignmentsOf(write: Query, read: Query): TraceEvent[] {
  const savesEntity =
    (write.operation === 'commit' && write.sql === null) ||
    [write.receiver, ...write.args].some((value) => isResultOf(value, read));
  const events = savesEntity ? write.event.scope.run.events.slice(read.index + 1, write.index) : [];
  return events.filter((event) => assignsTo(event, read));
}

const MAX_NESTING = 3;

/** The property names in nested literals, such as `{ data: { stock: { decrement: 1 } } }`. */
const keysIn = (value: Value, depth = MAX_NESTING): string[] =>
  value.kind === 'object' && depth > 0
    ? [...value.properties].flatMap(([name, item]) => [name, ...keysIn(item, depth - 1)])
    : [];

const columnsIn = (sql = ''): string[] =>
  [...sql.matchAll(/(\w+)["`]?\s*(?:[=<>!]|\b(?:is|in)\b)/gi)].map(([, name = '']) => name);

const isFilter = (call: TraceEvent): boolean =>
  /^(?:(?:and)?where\w*|filter(?:_by)?|eq|gte?|ge)$/i.test(methodOf(call));

/** The arguments that select the rows. */
function filtersOf({ calls }: Query): Value[] {
  return calls.flatMap((call) => {
    const where = call.values.flatMap((value) => propertyIn(value, 'where') ?? []);
    const objects = call.values.filter(({ kind }) => kind === 'object');
    if (isFilter(call)) return call.values;
    return where.length > 0
      ? where
      : objects.length > 1 && objects[0] === call.values[0]
        ? objects.slice(0, 1)
        : [];
  });
}

/** `version` for `and(…, eq(seats.version, 3))`. */
function columnsOfOperator(value: Value): string[] {
  if (value.kind !== 'unknown' || value.origin !== 'result') return [];
  const [column] = value.from;
  if (value.name === 'and') return value.from.flatMap(columnsOfOperator);
  return /^(?:eq|ne|[gl]te?|isNull)$/.test(value.name) && column?.kind === 'unknown' ? [column.name] : [];
}

const conditionFieldsOf = (query: Query): string[] =>
  [
    ...columnsIn(query.sql?.split(/\bwhere\b/i)[1]),
    ...filtersOf(query).flatMap((filter) =>
      filter.kind === 'constant'
        ? columnsIn(`${String(filter.value)}=`)
        : [...keysIn(filter), ...columnsOfOperator(filter)],
    ),
  ].map(nounOf);

/** True for a compare-and-set, which the database refuses if the record has changed. */
export function isConditional(write: Query, read: Query): boolean {
  const selectors = conditionFieldsOf(read);
  return (
    conditionFieldsOf(write).some(
      (field) => field && !isIdentityNoun(field) && (isStateNoun(field) || !selectors.includes(field)),
    ) ||
    write.args.some((arg) => fieldsUsed(arg, read).includes('version')) ||
    /\bon\s+(?:conflict|duplicate)/i.test(write.sql ?? '') ||
    /If[A-Z]|_if_|or_?create/i.test(methodOf(write.event))
  );
}

/** The fields that a write changes, where they are visible, and the values that it stores. */
export function changesOf(write: Query, read: Query): { fields: string[]; values: Value[] } {
  const filters = filtersOf(write);
  const data = write.args
    .map((arg) => propertyIn(arg, 'data') ?? arg)
    .filter((arg) => !filters.includes(arg) && !propertyIn(arg, 'where') && !isResultOf(arg, read));
  const assignments = assignmentsOf(write, read);
  const names = [
    ...columnsIn(write.sql?.split(/\bwhere\b/i)[0]),
    ...data.flatMap((arg) => keysIn(arg)),
    ...write.calls.flatMap(countersOf),
    ...assignments.flatMap((event) =>
      event.kind === 'write'
        ? event.name
        : [methodOf(event), ...(event.self ? fieldsUsed(event.self, read) : [])],
    ),
  ];
  // `stock.decrease(1)` computes the new state from the old one.
  const mutated = assignments.flatMap((event) =>
    event.self && !/^set/i.test(methodOf(event)) ? event.self : [],
  );
  return {
    fields: names.map(nounOf).filter(Boolean),
    values: [...data, ...mutated, ...assignments.flatMap(({ values }) => values)],
  };
}

/** `stock` for `decrement('stock', 1)`. */
const countersOf = (call: TraceEvent): string[] =>
  /^(?:in|de)crement$/.test(methodOf(call))
    ? call.values.flatMap((value) => (value.kind === 'constant' ? String(value.value) : []))
    : [];

function assignsTo(event: TraceEvent, read: Query): boolean {
  if (event.kind === 'write') {
    const recoded = event.scope.run.events.flatMap(({ result }) =>
      result && isResultOf(result, read) ? result : [],
    );
    return [...read.results, ...recoded].some(({ id }) => event.id.split('=')[0]?.includes(id));
  }
  if (event.self && /^(?:push|append|splice)$/.test(methodOf(event)))
    return fieldsUsed(event.self, read).length > 0;
  const operation = isResultOf(event.self, read) && operationOfMethod(methodOf(event));
  return operation === 'update' || operation === 'insert';
}
