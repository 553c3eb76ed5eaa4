/** One way through an entry, and the calls that it gets to. */
import { canonicalName } from '../knowledge/command-aliases.js';
import type { Command } from '../models/redis/server.js';
import type { Node } from '../syntax.js';
import type { Entry } from './entries.js';
import { callStack } from './key-context.js';
import type { Trace } from './trace.js';

export interface Path {
  readonly entry: Entry;
  readonly trace: Trace;
}

export const lastSegment = (name: string): string => name.split('.').at(-1) ?? '';

/** `set(key, value, options) { … this.client.set(key, value, options) }` of an adapter: what it is for is decided by its callers. */
export function forwardsCommand(path: Path, direct: readonly Node[]): boolean {
  const { name, parameters } = path.entry;
  const command = canonicalName(lastSegment(name));
  const isPassed = ({ name: sent, effects }: Command): boolean =>
    effects.length === 0 ||
    (sent === command && effects.every(({ key }) => key.kind === 'unknown' && parameters.includes(key.name)));
  return path.trace.commands.every(isPassed) && unreachedBy([path], direct).length < direct.length;
}

/** The calls that none of the ways has got to. */
export function unreachedBy(ways: readonly Pick<Path, 'trace'>[], calls: readonly Node[]): Node[] {
  const reached = new Set(
    ways.flatMap(({ trace }) => [...trace.commands.flatMap(callSitesOf), ...unnamedIn(trace)]),
  );
  return calls.filter((call) => !reached.has(call));
}

/** `client.call(...words)` sends a command that only its callers can name. */
const unnamedIn = ({ events }: Trace): Node[] =>
  events.flatMap(({ kind, site }) => (kind === 'call' ? [site] : []));

/** Where a command is sent, and the calls that led there. */
export const callSitesOf = (command: Command): Node[] => [
  command.site,
  ...callStack(command).flatMap(({ site }) => site ?? []),
];
