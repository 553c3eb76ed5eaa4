/** Maps a command to the place in the analysed file that is responsible for it. */
import type { Activation } from '../interpreter/scope.ts';
import type { Value } from '../interpreter/values.ts';
import { commandSpec, isModelledCommand } from '../knowledge/commands.ts';
import {
  hasLockWord,
  isAcquireName,
  isGenericName,
  isReleaseName,
  isStoringName,
} from '../knowledge/vocabulary.ts';
import { isSuffixOf, patternOf } from '../models/redis/keys.ts';
import type { Command } from '../models/redis/server.ts';
import { calledName, functionName, receiverName, type Node } from '../syntax.ts';
import { callStack } from './call-stack.ts';
import { comparesToken } from './commands.ts';
import { isPassThrough } from './names.ts';
import { scanOf } from './prescan/scanned-files.ts';

/**
 * The site at which to report a command: the command itself, or the call of a function that only forwards the key, such
 * as `cache.delete(key)`. A lock helper in another file is reported in that file.
 * @param home the tag of the file from which the command is seen
 */
export function blameSite(command: Command, key: Value, home = ''): Node {
  const { site, activation } = command;
  let last: Activation | null = null;
  let isHere = false;
  for (let at: Activation | null = activation; at; at = at.caller) {
    const isOutside = at.module.tag !== home;
    if (isOutside ? !isHere : isForwarder(at, command, key)) last = at;
    // An anonymous callback is attributed to the function around it.
    else if (isOutside || !at.fn || functionName(at.fn) !== null) break;
    isHere ||= !isOutside;
  }
  if (!last?.site || ownsLock(last, command)) return site;
  const name = calledName(last.site);
  // `store.drop(key)` is no lock helper; `locks.release(key, token)` and `unlock(key)` are.
  const owner = receiverName(last.site);
  // A file that acquires nothing does not know that its `release(key)` is given a lock.
  const knowsLock =
    last.module.tag === home || comparesToken(command) || scanOf(last.module).lockCalls.size > 0;
  const isHelper =
    (isReleaseName(name) || isAcquireName(name)) &&
    (hasLockWord(`${owner} ${name}`) || (knowsLock && (owner === '' || last.args.length > 1)));
  if (isHelper) return last.module.tag === home ? site : blameSite(command, key, last.module.tag);
  const isPlain = isPassThrough(name) || endsInCommand(name, command) || isStoringName(name);
  const forwardsKey = listPassedValues(last).some(
    (arg) => arg.id === key.id || (isPlain && isSuffixOf(arg, key)),
  );
  // In `drop('job-lock', id)`, only the caller says which key is meant.
  const namesKey = last.args.some(
    (arg) =>
      arg.kind === 'constant' &&
      typeof arg.value === 'string' &&
      arg.value !== '' &&
      patternOf(key).startsWith(arg.value),
  );
  return forwardsKey || (namesKey && !knowsLock) ? last.site : site;
}

/** The arguments of a call, with the fields of an object in its place. */
export const listPassedValues = ({ args }: Activation): Value[] =>
  args.flatMap((arg) => (arg.kind === 'object' ? [...arg.properties.values()] : [arg]));

/** `cacheDel(prefix, key)` for a DEL, `cacheSetNx(prefix, key)` for a SET; not `loadOrExpire(id)` for either. */
export const endsInCommand = (name: string, command: Command): boolean =>
  [...name.matchAll(/[A-Z]/g)].some(({ index }) => {
    const ending = name.slice(index).toLowerCase();
    const sent = commandSpec(command.name)?.kind;
    return isModelledCommand(ending) && (sent === 'script' || commandSpec(ending)?.kind === sent);
  });

/** True if the call that releases a key has also acquired it: it owns that lock, and forwards nothing. */
function ownsLock(call: Activation, command: Command): boolean {
  const acquire = command.effects[0]?.keyState?.acquire;
  return !!acquire && acquire.site !== command.site && callStack(acquire).includes(call);
}

/** True for a forwarder such as `const delKey = (client, key) => client.del(key)`. */
function isForwarder({ fn, args }: Activation, { name: command }: Command, key: Value): boolean {
  const name = fn && functionName(fn);
  const isPlain = isGenericName(name) || name?.toLowerCase().replace(/^_|async$/g, '') === command;
  return isPlain && args.some((arg) => arg.id === key.id);
}

/** The innermost site on the call stack that lies in the analysed file. */
export function localSite({ site, activation }: Pick<Command, 'site' | 'activation'>): Node {
  let local = site;
  for (let at = activation; at.module.tag !== '' && at.site && at.caller; at = at.caller) local = at.site;
  return local;
}
