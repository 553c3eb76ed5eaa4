/** Finds the call in the analysed file that is responsible for a lock's value. */
import { argumentsOf } from '../../explore/arguments.ts';
import { callStack } from '../../explore/call-stack.ts';
import { blameSite, localSite } from '../../explore/sites.ts';
import { derivesFrom } from '../../interpreter/values.ts';
import { isRawMethod } from '../../knowledge/command-aliases.ts';
import { listVariableParts } from '../../lock/stored-value.ts';
import type { KeyState } from '../../models/redis/server.ts';
import { defineScan } from '../../scans.ts';
import {
  ancestorsOf,
  calledName,
  contains,
  inferredName,
  nodesOfType,
  receiverName,
  unwrapExpression,
  type Node,
  type Program,
} from '../../syntax.ts';
import type { Report } from '../context.ts';

/** A value that a helper in another file chooses may still depend on this caller, so it is reported at the helper's call. */
export function findTokenSite(keyState: KeyState, program: Program): Pick<Report, 'site' | 'part'> {
  const found = findValueOrigin(keyState);
  return contains(program, found.site) ? found : { site: localSite(keyState.acquire), part: null };
}

/** Finds the call that chooses the value: the command itself, or a caller that passes it in. */
function findValueOrigin(keyState: KeyState): Pick<Report, 'site' | 'part'> {
  const { key, value, acquire } = keyState;
  const { site, activation, args } = acquire;
  const position = args.findIndex(({ id }) => id === value.id);
  let found = { site: blameSite(acquire, key), part: null as Node | null };
  let name =
    site.type === 'CallExpression'
      ? nameAt(site.arguments[position + (isRawMethod(calledName(site)) ? 1 : 0)])
      : null;
  for (let at = activation; at.fn && at.site && at.caller; at = at.caller) {
    const named = at.fn.params.findIndex((param) => nameOfParameter(param) === name);
    // `const mine = userId`
    const same = value.kind === 'constant' ? -1 : at.args.findIndex(({ id }) => id === value.id);
    const given = at.site.type === 'CallExpression' ? at.site.arguments[Math.max(named, same)] : undefined;
    if (!given) break;
    found = { site: at.site, part: given };
    name = nameAt(given);
  }
  if (activation.module.tag === '' || found.part) return found;
  // A call such as `acquire({ key, owner: row.id })` passes the value to another file's helper.
  const call = localSite(acquire);
  return storesArgumentOf(keyState, call) ? { site: call } : (findConstructorArgument(keyState) ?? found);
}

/** True if the value is built from what a call on the acquire's stack passes, other than constants and parts of the key. */
export function storesArgumentOf({ key, value, acquire }: KeyState, site: Node): boolean {
  const args = callStack(acquire).find((call) => call.site === site)?.args ?? [];
  return args.flatMap(listVariableParts).some((part) => derivesFrom(value, part) && !derivesFrom(key, part));
}

/** Finds the `'refunds'` of `new Guard(key, 'refunds')`, where another file's class stores that field as its token. */
function findConstructorArgument({ value, acquire }: KeyState): Pick<Report, 'site' | 'part'> | null {
  const call = localSite(acquire);
  if (
    value.kind !== 'constant' ||
    call.type !== 'CallExpression' ||
    argumentsOf(acquire).value?.type === 'Literal'
  )
    return null;
  for (const part of literalsIn(ancestorsOf(call).at(-1) ?? call).get(idOf(value.value)) ?? []) {
    const ancestors = ancestorsOf(part);
    const site = ancestors.find(({ type }) => type === 'CallExpression' || type === 'NewExpression');
    const initialisesReceiver = ancestors.some(
      (node) => node.parent && inferredName(node.parent, node) === receiverName(call),
    );
    if (site && initialisesReceiver) return { site, part };
  }
  return null;
}

const idOf = (value: unknown): string => `${typeof value} ${String(value)}`;

const literalsIn = defineScan('literals by value', (root: Node) =>
  Map.groupBy(nodesOfType(root, 'Literal'), ({ value }) => idOf(value)),
);

const nameAt = (node: Node | undefined): string | null => {
  const inner = node && unwrapExpression(node);
  // `JSON.stringify(data)`, `String(id)`
  if (inner?.type === 'CallExpression' && inner.arguments.length === 1) return nameAt(inner.arguments[0]);
  return inner?.type === 'Identifier' ? inner.name : null;
};

const nameOfParameter = (param: Node): string | undefined => {
  const pattern = param.type === 'AssignmentPattern' ? param.left : param;
  return pattern.type === 'Identifier' ? pattern.name : undefined;
};
