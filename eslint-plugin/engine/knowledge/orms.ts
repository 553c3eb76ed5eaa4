/** The ORMs and drivers whose reads, writes and transactions are recognised. Calls are matched by name, in any case. */
import { pure } from '../caches.ts';

/** `begin` with a callback commits when the callback ends. `reload` reads into an existing entity. */
export type Operation = 'begin' | 'commit' | 'rollback' | 'read' | 'reload' | 'insert' | 'update' | 'lockRow';

type Methods = Partial<Record<Operation, string>>;

/** Methods that the verbs below already cover, such as `findUnique` and `updateMany`, are not repeated. */
const ORMS: Readonly<Record<string, Methods>> = {
  Prisma: { begin: '$transaction', read: 'aggregate groupBy' },
  TypeORM: {
    begin: 'transaction startTransaction',
    commit: 'commitTransaction',
    rollback: 'rollbackTransaction',
    reload: 'reload',
    update: 'softDelete softRemove',
    lockRow: 'setLock',
  },
  'typeorm-transactional': { begin: 'runInTransaction' },
  Sequelize: {
    begin: 'transaction startUnmanagedTransaction',
    commit: 'commit',
    rollback: 'rollback',
    read: 'sum',
    reload: 'reload',
    insert: 'bulkCreate',
    update: 'findOrCreate',
  },
  Knex: {
    begin: 'transaction',
    commit: 'commit',
    rollback: 'rollback',
    read: 'first pluck',
    update: 'del',
    lockRow: 'forUpdate',
  },
  Mongoose: {
    begin: 'startTransaction withTransaction transaction',
    commit: 'commitTransaction',
    rollback: 'abortTransaction',
    update: 'findOneAndUpdate findByIdAndUpdate findOneAndDelete findByIdAndDelete replaceOne bulkWrite',
  },
  'pg-promise': { begin: 'tx txIf' },
  mysql2: { begin: 'beginTransaction', commit: 'commit', rollback: 'rollback' },
  Spring: { commit: 'commit', rollback: 'rollback', reload: 'refresh', update: 'merge' },
  Django: {
    read: 'first aggregate',
    reload: 'refresh_from_db',
    insert: 'bulk_create',
    update: 'bulk_update get_or_create',
    lockRow: 'select_for_update',
  },
  SQLAlchemy: {
    begin: 'begin',
    commit: 'commit',
    rollback: 'rollback',
    read: 'first one one_or_none scalar',
    reload: 'refresh',
    lockRow: 'with_for_update',
  },
  GORM: {
    begin: 'Transaction Begin',
    commit: 'Commit',
    rollback: 'Rollback',
    read: 'First Take Last Scan',
    update: 'Updates FirstOrCreate',
  },
  'common helpers': { begin: 'inTransaction withTx inTx runTransaction transactional' },
  'Redis hashes and counters': { read: 'hget hmget hgetall', update: 'hset hmset hincrby incrby decrby' },
};

/** Heuristic: the first word of a method, which also covers a project's own repositories. */
const VERBS: Methods = {
  read: 'find get select load fetch read query count exists list lookup',
  insert: 'create insert add persist',
  update:
    'update upsert save set put write store delete remove destroy mark ' +
    'increment decrement incr decr increase decrease deduct reduce debit credit',
};

/** The first keyword of a statement, for pg and every other driver that takes SQL. */
const STATEMENTS: readonly (readonly [RegExp, Operation])[] = [
  [/^\s*(?:begin(?:\s*;?\s*$|\s+(?:transaction|work|isolation))|start\s+transaction)/i, 'begin'],
  [/^\s*commit\s*;?\s*$/i, 'commit'],
  [/^\s*rollback\s*;?\s*$/i, 'rollback'],
  [/^\s*select\s[^]*(?:\sfor\s+(?:no\s+key\s+)?update\b|pg_advisory)/i, 'lockRow'],
  [/^\s*select\s[^]*\sfrom\s/i, 'read'],
  [/^\s*insert\s+into\s/i, 'insert'],
  [/^\s*(?:update\s[^]*\sset|delete\s+from)\s/i, 'update'],
];

/** The frontends lower `@Transactional` and `transaction.atomic` to a transaction on this receiver. */
export const AMBIENT_DATABASE = 'the database';

/** Methods whose callback runs once the transaction has ended: Sequelize, typeorm-transactional, Spring and Django. */
export const AFTER_COMMIT =
  /^(?:afterCommit|afterTransaction|runOnTransaction\w+|registerSynchronization|on_commit)$/;

/** TypeScript decorators that run a method in a transaction. */
export const TRANSACTION_DECORATOR = /^Transaction(?:al)?$/;

const indexMethods = (tables: readonly Methods[]): ReadonlyMap<string, Operation> =>
  new Map(
    tables
      .flatMap((table) => Object.entries(table) as [Operation, string][])
      .flatMap(([operation, names]) =>
        names.split(' ').map((name) => [name.toLowerCase(), operation] as const),
      ),
  );

const BY_METHOD = indexMethods(Object.values(ORMS));
const BY_VERB = indexMethods([VERBS]);

const wordsIn = pure((name) =>
  (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? []).map((word) => word.toLowerCase()),
);

export const operationOfMethod = (method: string): Operation | undefined =>
  /for_?update$/i.test(method)
    ? 'lockRow'
    : (BY_METHOD.get(method.toLowerCase()) ?? BY_VERB.get(wordsIn(method)[0] ?? ''));

export const operationOfSql = (sql: string): Operation | undefined =>
  STATEMENTS.find(([pattern]) => pattern.test(sql))?.[1];

const STORE =
  /^(?:db|database|prisma|knex|sequelize|repo|repository|mapper|dao|model|collection|objects|session|em|jdbc|tx|trx)$/;
const FILLER =
  /^(?:this|self|service|client|pool|conn|connection|manager|entity|runner|builder|template|base|impl|default|store|table|one|many|all|unique|first|info|and|flush|async|where|filter)$/;

/** Heuristic: a receiver that is a database or a repository. */
export const isStoreName = (name: string): boolean =>
  wordsIn(name).some((word) => STORE.test(word)) && !/(?:object|json|model)mapper/i.test(name);

/** Heuristic: writes that a lock is not meant to protect. */
export const isBookkeepingName = (name: string): boolean =>
  wordsIn(name).some((word) =>
    /^(?:log|audit|history|metric|stat|analytic|notification|event|cache|header|cookie|lock)s?$/.test(word),
  );

/** The entity or field that a name refers to: `order` for `orderRepository`, `Orders` and `findOrderById`. */
export const nounOf = pure((name) => {
  const words = wordsIn(name);
  const end = words.findIndex((word) => /^(?:by|of|or|for|with)$/.test(word));
  return words
    .slice(
      words.length > 1 && (BY_VERB.has(words[0] ?? '') || words[0] === 'is') ? 1 : 0,
      end > 0 ? end : undefined,
    )
    .filter((word) => !STORE.test(word) && !FILLER.test(word))
    .join(' ')
    .replace(/ies$/, 'y')
    .replace(/(?<![su])s$/, '');
});

/** Heuristic: a field that identifies a record, and so does not change. */
export const isIdentityNoun = (noun: string): boolean =>
  /\b(?:id|pk|uuid|key|no|sn|code|slug|sku|email|name|type)$/.test(noun);

/** Heuristic: a field that competing requests change. */
export const isStateNoun = (noun: string): boolean =>
  /\b(?:status|state|balance|stock|quantity|remaining|available|credit|paid|used|claimed|redeemed|processed|booked|sold)$/.test(
    noun,
  );
