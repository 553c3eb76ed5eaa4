/** Where the function that acquires and releases a lock has the stored value, by the values of one run. */
import { callsBelow, callStack } from '../../explore/call-stack.ts';
import { propertyIn, type Value } from '../../interpreter/values.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import type { Node } from '../../syntax.ts';
import { sectionOf, type HeldKey } from '../section/traced-work.ts';
import { tokenSourcesOf } from '../../lock/token-sources.ts';

export interface TokenHolder {
  /** An argument or receiver of the acquire or of the release, or the acquire itself for its result. */
  readonly node: Node;
  /** The property of that object which has the token; null if it is the token. */
  readonly property: string | null;
  /** True if the property holds a lease of the runtime, which in turn has the token. */
  readonly isLease?: boolean;
}

export const listTokenHolders = (key: HeldKey): TokenHolder[] => listHolders(key, 'token');

/** Lists what holds the lock's key, rather than its token. */
export const listKeyHolders = (key: HeldKey): TokenHolder[] => listHolders(key, 'key');

function listHolders(key: HeldKey, member: 'key' | 'token'): TokenHolder[] {
  const wanted = member === 'key' ? key.keyState.key : key.keyState.value;
  const { owner, release } = sectionOf(key);
  const { acquire } = key.keyState;
  const find = (node: Node, value: Value | undefined): TokenHolder[] => {
    if (value?.kind === 'promise') return find(node, value.value);
    if (value?.id === wanted.id) return [{ node, property: null }];
    const properties = value?.kind === 'object' || value?.kind === 'function' ? [...value.properties] : [];
    return properties.flatMap(([property, part]): TokenHolder | [] => {
      if (part.id === wanted.id) return { node, property };
      const isLease = acquire.library && propertyIn(part, member)?.id === wanted.id;
      return isLease ? { node, property, isLease } : [];
    });
  };
  const listAt = (command: Command): TokenHolder[] => {
    const helper = callsBelow(owner, command).at(-1);
    const { site, args } = helper ?? { site: command.site, args: command.written };
    if (site?.type !== 'CallExpression') return [];
    return [
      ...site.arguments.flatMap((argument, index) => find(argument, args[index])),
      ...(command === acquire ? find(site, helper?.result) : []),
      ...(site.callee.type === 'MemberExpression' ? find(site.callee.object, helper?.self) : []),
    ];
  };
  return [...listAt(acquire), ...(release ? listAt(release) : [])];
}

/** The arguments in which the token travels to its SET, innermost first. */
export const listTokenArguments = ({ keyState: { acquire, value: token } }: HeldKey): Node[] =>
  [{ site: acquire.site, args: acquire.written }, ...callStack(acquire)].flatMap(({ site, args }) =>
    site?.type === 'CallExpression' ? site.arguments.filter((_, index) => args[index]?.id === token.id) : [],
  );

/** True if a part of the token is random. A batch may still use it for several keys. */
export const hasRandomToken = (keyState: KeyState): boolean =>
  (['unique', 'random'] as const).some((source) => tokenSourcesOf(keyState).has(source));

/** True if a function on the way to a command has been given the key's token: as this argument, or as a property of it. */
export function isGivenToken(
  command: Command,
  { value: token }: KeyState,
  { fn, index, option }: { readonly fn: Node; readonly index: number; readonly option: string | null },
): boolean {
  const argument = callStack(command).find((call) => call.fn === fn)?.args[index];
  const given = option === null ? argument : propertyIn(argument, option);
  return given?.id === token.id;
}
