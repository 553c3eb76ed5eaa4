/** Heuristic: which calls under a lock may change what the lock protects. A call may, unless its name or SQL shows otherwise. */
import { commandSpec } from './commands.ts';
import { isBookkeepingName, operationOfMethod, operationOfSql, type Operation } from './orms.ts';

const HARMLESS: ReadonlySet<Operation | undefined> = new Set(['read', 'reload', 'lockRow', 'rollback']);

/** Calls that wait, test, parse, calculate or look up (`fromId`), unless the name has a second verb, as `checkAndSettle` does. */
const PASSIVE =
  /^(?:sleep|delay|wait|pause|setTimeout|is|has|can|check|validate|verify|json|text|compute|calculate|from(?=[A-Z]))(?![a-z])(?!.*And[A-Z])/;

/** True if a call's name or SQL says that it changes data, and does not merely leave that open. */
export function isNamedWrite(method: string, sql: string | null): boolean {
  const operation = (sql ? operationOfSql(sql) : undefined) ?? operationOfMethod(method);
  return (operation === 'insert' || operation === 'update') && !isBookkeepingName(method);
}

/** True for the name of a function or object by which a handler answers its request, as in `next(error)` and `res.send()`. */
export const isResponseName = (name: string): boolean =>
  /^(?:next|done|resolve|reject|res|resp|reply|(?:[A-Z]\w*)?[rR]esponse)$/.test(name);

/** @param sql the call's first argument, if that is a known string */
export function mayWrite(method: string, sql: string | null): boolean {
  const statement = sql ? operationOfSql(sql) : undefined;
  if (statement) return !HARMLESS.has(statement);
  // Their arguments decide what these do.
  if (method === 'query' || method === 'fetch') return true;
  const { reply, kind } = commandSpec(method.toLowerCase()) ?? {};
  return (
    !HARMLESS.has(operationOfMethod(method)) &&
    reply !== 'values' &&
    kind !== 'ttl' &&
    !PASSIVE.test(method) &&
    !isBookkeepingName(method)
  );
}
