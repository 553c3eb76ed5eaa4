/**
 * Follows a token from the request that acquires a lock to the job that releases it:
 *
 *     await queue.add('export', { id, owner });          await unlock(key, job.data.owner);
 */
import { fileWithPattern, isOnePattern, keyNamesOf, type Command, type Trace } from 'lockproof-engine';
import { isSendingName } from 'lockproof-engine/vocabulary';
import { propertyName } from 'lockproof-engine/syntax';
import { findRelease } from '../../locks/holds.ts';
import { calleeName, stringValue } from '../../semantic/syntax/ast.ts';
import { fileOf, nodesIn, searchPrograms } from '../../semantic/sources.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import type { Node } from '../../support/types.ts';
import { listCallerFiles } from './token-callers.ts';
import type { OpenFile } from '../interfaces.ts';
import { closureOf } from '../../support/groups.ts';

type Value = Command['args'][number];
type Message = Trace['events'][number];

/** The file of a release helper, and a file that calls it. */
export interface Releaser {
  readonly helper: OpenFile;
  readonly caller: OpenFile;
}

/**
 * True if every request that keeps the lock sends its token on, in the field that a release reads.
 * @param fields the names on the way to the token, such as `data` and `owner`
 */
export function isSentByHolders(
  { helper, caller: file }: Releaser,
  release: Command,
  fields: readonly string[],
): boolean {
  const { pattern } = keyNamesOf(release);
  if (pattern === null) return false;
  const partner = fileWithPattern(file.host().crossFile?.taken, pattern);
  const callers = helper.localLocks().locks.flatMap((lock) => listCallerFiles(helper, lock));
  const sent = [...new Set([file.path, partner ?? file.path, ...callers])]
    .flatMap((path) => (path === file.path ? file : file.open(path))?.localLocks().analysis.traces ?? [])
    .flatMap((trace) => listHandOvers(trace, pattern));
  const sites = new Set(sent.flatMap(({ messages }) => messages.map(({ site }) => site)));
  return (
    sent.length > 0 &&
    sent.every(
      ({ token, messages }) =>
        messages.length > 0 &&
        messages.every(({ values }) => values.some((value) => hasFieldAt(value, fields, token))),
    ) &&
    [...sites].flatMap(listSameSends).every((call) => sites.has(call) || namesField(call, fields.at(-1)))
  );
}

/** The locks that a run without failures leaves held, each with the messages that it sends after the acquire. */
function listHandOvers(trace: Trace, pattern: string): { token: Value; messages: Message[] }[] {
  const { stopped, plan, server, events } = trace;
  if (stopped !== null || plan.failingCall) return [];
  return server.acquired
    .filter(
      (held) => isOnePattern(keyNamesOf(held.acquire).pattern ?? '*', pattern) && !findRelease(trace, held),
    )
    .map(({ acquire, value }) => ({
      token: value,
      messages: events
        .slice(acquire.eventIndex)
        .filter(
          ({ kind, site }) =>
            kind !== 'log' && site.type === 'CallExpression' && isSendingName(calleeName(site)),
        )
        .filter(({ values }) => values.some((each) => listRecords(each).length > 0)),
    }));
}

/** The objects that a value is, lists, or holds as JSON. */
function listRecords(value: Value): Extract<Value, { kind: 'object' }>[] {
  const listParts = (whole: Value): readonly Value[] => {
    if (whole.kind === 'list') return whole.items;
    return whole.kind === 'unknown' && whole.origin === 'computed' ? whole.from : [];
  };
  return closureOf([value], listParts).filter((part) => part.kind === 'object');
}

/** A queue wraps the payload, as BullMQ does in `data`, so the payload has only the last of the names that its reader uses. */
const hasFieldAt = (payload: Value, fields: readonly string[], token: Value): boolean =>
  fields.some((_, start) =>
    fields
      .slice(start)
      .reduce(
        (values, name) => values.flatMap(listRecords).flatMap(({ properties }) => properties.get(name) ?? []),
        [payload],
      )
      .some(({ id }) => id === token.id),
  );

/** The project's calls that send a job of the same name, with or without the lock. */
function listSameSends(send: Node): Node[] {
  const name = send.type === 'CallExpression' && stringValue(send.arguments[0]);
  if (!name) return [];
  return searchPrograms(send, name)
    .flatMap((program) => fileOf(program).calls)
    .filter(
      (call) =>
        call.type === 'CallExpression' &&
        calleeName(call) === calleeName(send) &&
        stringValue(call.arguments[0]) === name,
    );
}

const namesField = (call: Node, field: string | undefined): boolean =>
  call.type === 'CallExpression' &&
  call.arguments
    .flatMap((argument) => nodesIn(resolve(argument)))
    .some((node) => node.type === 'Property' && propertyName(node) === field);
