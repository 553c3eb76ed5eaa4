/** Recognises database updates and their conditions, in ORMs and in SQL. */
import { propertyIn, type Value } from '../../interpreter/values.ts';
import type { Query } from './queries.ts';

export interface DatabaseCall {
  readonly name: string;
  readonly args: readonly Value[];
  /** The receiver; in a chain, the result of the previous call. */
  readonly self: Value | null;
}

/** `update({ where, data })` of Prisma, `update(values, { where })` of Sequelize, `update(condition, values)` of TypeORM. */
const conditionOfUpdate = ({ args: [first, second], self }: DatabaseCall): Value | undefined =>
  propertyIn(first, 'where') ?? propertyIn(second, 'where') ?? (second ? first : conditionBefore(self));

/** `where({ id }).update(values)` of Knex. */
const conditionBefore = (self: Value | null): Value | undefined =>
  self?.kind === 'unknown' && self.name === 'where' ? self.from[1] : undefined;

/** `update(table).set(values).where(condition)` of Drizzle and Kysely. */
const conditionAfterSet = ({ args: [condition], self }: DatabaseCall): Value | undefined =>
  self?.kind === 'unknown' && self.name === 'set' ? condition : undefined;

const first = ({ args }: DatabaseCall): Value | undefined => args[0];

/** For each update method, extracts its row condition. */
const UPDATES: Readonly<Record<string, (call: DatabaseCall) => Value | undefined>> = {
  update: conditionOfUpdate,
  updateMany: conditionOfUpdate,
  where: conditionAfterSet,
  // MongoDB and Mongoose
  updateOne: first,
  replaceOne: first,
  findOneAndUpdate: first,
  findByIdAndUpdate: first,
};

const conditionOf = (call: DatabaseCall): Value | undefined =>
  Object.hasOwn(UPDATES, call.name) ? UPDATES[call.name]?.(call) : undefined;

const ID = /^_?id$|Id$|_id$/;

/** True if a condition selects a row by id alone. */
function namesRowAlone(condition: Value): boolean {
  if (condition.kind === 'object') {
    const [name, another] = condition.properties.keys();
    return !condition.open && name !== undefined && another === undefined && ID.test(name);
  }
  // `eq(stock.id, id)`, and an id by itself.
  return condition.kind === 'unknown' && (condition.name === 'eq' || ID.test(condition.name));
}

/** True if an update changes its row regardless of the row's current contents. */
export function isUnconditionalUpdate(call: DatabaseCall): boolean {
  const sql = sqlIn(call.args[0]);
  if (sql !== null && isBareSql(sql)) return true;
  const condition = conditionOf(call);
  return condition !== undefined && namesRowAlone(condition);
}

/** True if an update has a condition beside its row's id, such as the status that it expects. */
export function isConditionalWrite({ calls, sql }: Pick<Query, 'calls' | 'sql'>): boolean {
  if (sql !== null) return /\bwhere\b[\s\S]*\b(?:and|exists)\b|\bon conflict\b/i.test(sql);
  return calls.some(({ name, values, self }) => {
    const condition = conditionOf({ name: name.slice(name.lastIndexOf('.') + 1), args: values, self });
    return condition?.kind === 'object'
      ? [...condition.properties.keys()].some((key) => STATE.test(key))
      : condition?.kind === 'unknown' && condition.name === 'and';
  });
}

const STATE = /stat(?:us|e)|version|expir|^is[A-Z_]|^\$?(?:or|and)$/i;

/** The text of a query, with `?` for interpolated values. */
export function sqlIn(query: Value | undefined): string | null {
  switch (query?.kind) {
    case 'constant':
      return typeof query.value === 'string' ? query.value : null;
    case 'template':
      return query.parts.map((part) => (part.kind === 'constant' ? String(part.value) : '?')).join('');
    case 'list':
      // The strings of a tagged template.
      return query.items.map((item) => (item.kind === 'constant' ? String(item.value) : '?')).join('?');
    case 'object':
      return sqlIn(query.properties.get('text') ?? query.properties.get('sql'));
    default:
      return null;
  }
}

/** An UPDATE whose WHERE compares one column for equality and nothing else. */
function isBareSql(sql: string): boolean {
  if (!/^\s*update\s+\S[\s\S]*?\sset\s/i.test(sql)) return false;
  const where = /\bwhere\b([\s\S]*?)(?:\breturning\b[\s\S]*)?;?\s*$/i.exec(sql)?.[1];
  return where === undefined || !/\band\b|\bor\b|[<>]|\bversion\b|\bfence\b|\bin\b|\bexists\b/i.test(where);
}
