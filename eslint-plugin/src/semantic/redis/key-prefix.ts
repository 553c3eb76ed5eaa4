/** node-redis and ioredis put their `keyPrefix` before the keys of every command, except those that `sendCommand` gets. */
import { FIRST_WITH_KEY_PREFIX, libraryOfPackage } from 'lockproof-engine/clients';
import { defineScan } from 'lockproof-engine/scans';
import { ancestorsOf, isOfType, propertyName } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { dependsOn, installedMajor } from '../../workspace/packages.ts';
import { PROJECT } from '../reach.ts';
import { isEmptyValue, valuesOf } from '../resolution/definitions.ts';
import { importOf } from '../resolution/values.ts';
import { fileOf, nodesOfType, searchPrograms, trySearch } from '../sources.ts';
import { calledOn, calleeName } from '../syntax/ast.ts';
import { isInvocation } from '../syntax/functions.ts';

export const isSendCommand = (call: Node): boolean =>
  call.type === 'CallExpression' && calleeName(call) === 'sendCommand';

/** True for a `sendCommand` whose key may be another one than in the client's other methods. */
export const skipsKeyPrefix = (call: Node): boolean => isSendCommand(call) && mayHaveKeyPrefix(call);

/**
 * False if no `keyPrefix` of the project can reach the client of a call.
 * @param call a command, or a call of the function that sends one
 */
export function mayHaveKeyPrefix(call: Node): boolean {
  const { path } = fileOf(call);
  const isOld = (installedMajor(path, 'redis') ?? Infinity) < FIRST_WITH_KEY_PREFIX;
  if (isOld && !dependsOn(path, 'ioredis')) return false;
  const settings = trySearch(() =>
    searchPrograms(call, 'keyPrefix').flatMap((program) => settingsIn(program)),
  );
  if (!settings?.length) return !settings;
  const client = call.type === 'CallExpression' ? calledOn(call) : null;
  const makers = (client ? valuesOf(client, PROJECT) : []).map(({ kind, node }) =>
    kind === 'package' ? findMaker(node) : null,
  );
  const isTraced = makers.length > 0 && makers.every((maker) => maker !== null);
  return settings.some((setting) => {
    const taker = ancestorsOf(setting).find((node) => !isOfType(node, 'ObjectExpression', 'Property'));
    const from = taker && isInvocation(taker) ? importOf(taker.callee) : null;
    // Rate limiters and caches have an option of that name too.
    if (taker && from) return isTraced ? makers.includes(taker) : !!libraryOfPackage(from.module);
    return !isTraced || !makers.every(spellsAllOptions);
  });
}

const settingsIn = defineScan('keyPrefix settings', (program: Node) =>
  nodesOfType(program, 'Property', 'AssignmentExpression').filter((node) => {
    const [name, value] = node.type === 'Property' ? [node, node.value] : [node.left, node.right];
    return node.parent.type !== 'ObjectPattern' && propertyName(name) === 'keyPrefix' && !isEmptyValue(value);
  }),
);

/** The `createClient()` of `createClient().on('error', log).connect()`. Null if the client comes from elsewhere. */
function findMaker(made: Node | null): Node | null {
  if (!made || !isInvocation(made)) return null;
  if (made.type === 'NewExpression' || calleeName(made)?.startsWith('create')) return made;
  return calleeName(made) === 'duplicate' ? null : findMaker(calledOn(made));
}

const spellsAllOptions = (maker: Node): boolean =>
  isInvocation(maker) &&
  maker.arguments.every(
    (options) =>
      options.type === 'Literal' ||
      (options.type === 'ObjectExpression' && options.properties.every(({ type }) => type === 'Property')),
  );
