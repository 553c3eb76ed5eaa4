/** Maps a command to the place in the analysed file that is responsible for it. */
import type { Activation } from '../interpreter/scope.js';
import type { Value } from '../interpreter/values.js';
import { canonicalName } from '../knowledge/command-aliases.js';
import { isModelledCommand } from '../knowledge/commands.js';
import {
  hasLockWord,
  isAcquireName,
  isGenericName,
  isReleaseName,
  isStoringName,
} from '../knowledge/vocabulary.js';
import { isSuffixOf } from '../models/redis/keys.js';
import type { Command } from '../models/redis/server.js';
import { calledName, functionName, receiverName, type Node } from '../syntax.js';
import type { Trace } from './trace.js';

/**
 * Where the judged file is to blame for what a command does: at the command, or at the call of a function that just passes the key
 * on, as `cache.delete(key)` does. What a lock helper in another file does wrong is told there.
 */
export function blameSite(command: Command, key: Value): Node {
  const { site, activation } = command;
  let last: Activation | null = null;
  let isHere = false;
  for (let at: Activation | null = activation; at; at = at.caller) {
    const isOutside = at.module.tag !== '';
    if (isOutside ? !isHere : isNamedAfter(at, command, key)) last = at;
    // A callback belongs to the function around it that waits for it.
    else if (isOutside || !at.fn || functionName(at.fn) !== null) break;
    isHere ||= !isOutside;
  }
  if (!last?.site) return site;
  const name = last.site.type === 'CallExpression' ? calledName(last.site) : '';
  // `store.drop(key)` is no lock helper; `locks.release(key, token)` and `unlock(key)` are.
  const owner = last.site.type === 'CallExpression' ? receiverName(last.site) : '';
  const isHelper =
    (isReleaseName(name) || isAcquireName(name)) &&
    (owner === '' || last.args.length > 1 || hasLockWord(`${owner} ${name}`));
  const isPlain =
    isGenericName(name) ||
    isModelledCommand(canonicalName(name)) ||
    endsInCommand(name) ||
    isStoringName(name);
  const passesOn = last.args
    .flatMap((arg) => (arg.kind === 'object' ? [...arg.properties.values()] : [arg]))
    .some((arg) => arg.id === key.id || (isPlain && isSuffixOf(arg, key)));
  return passesOn && !isHelper ? last.site : site;
}

/** `cacheDel(prefix, key)`, `cacheSetNx(prefix, key)` */
const endsInCommand = (name: string): boolean =>
  [...name.matchAll(/[A-Z]/g)].some(({ index }) => isModelledCommand(name.slice(index).toLowerCase()));

/** `const delKey = (client, key) => client.del(key)`: what it is called with decides what it means. */
function isNamedAfter({ fn, args }: Activation, { name: command }: Command, key: Value): boolean {
  const name = fn && functionName(fn);
  const isPlain = isGenericName(name) || name?.toLowerCase().replace(/^_|async$/g, '') === command;
  return isPlain && args.some((arg) => arg.id === key.id);
}

/** Where the judged file sends a command, or makes another call: there, or where it calls a function of another file. */
export function localSite({ site, activation }: Pick<Command, 'site' | 'activation'>): Node {
  let place = site;
  for (let at = activation; at.module.tag !== '' && at.site && at.caller; at = at.caller) place = at.site;
  return place;
}

/** Which argument of a call becomes the key further down, as in `setnx(client, key)`; the first where that can't be seen. */
export function keyPositionAt(call: Node, traces: readonly Trace[]): number {
  let holder = -1;
  for (const { activation, effects } of traces.flatMap(({ commands }) => commands))
    for (let at: Activation | null = activation; at; at = at.caller) {
      if (at.site !== call) continue;
      const isKey = ({ id }: Value): boolean => effects.some(({ key }) => key.id === id);
      const position = at.args.findIndex(isKey);
      if (position >= 0) return position;
      // `release(client, lease)`
      if (holder < 0)
        holder = at.args.findIndex(
          (arg) => arg.kind === 'object' && [...arg.properties.values()].some(isKey),
        );
    }
  return Math.max(holder, 0);
}
