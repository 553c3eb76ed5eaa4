/** Decides whether a script and its warning go into one function of the file, rather than to each release. */
import { functionName, propertyName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { functionsAround, isOptionalChain, unwrap } from '../../../../semantic/ast.js';
import { ownerOf } from '../../../../semantic/contracts.js';
import { asParameter } from '../../../../semantic/functions.js';
import { fileOf, isTypeScript, nodesIn, sourceOf, textOf } from '../../../../semantic/sources.js';
import { hasType } from '../../../../semantic/types.js';
import { bindingOf, readsOf } from '../../../../semantic/variables.js';
import type { CallExpression, Node } from '../../../../support/types.js';
import { isAlwaysSet, writeOwnWarning } from '../../text/logger.js';
import type { Site } from '../../../../project/description/sites/index.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { listCompareAndDeletes } from './own-release.js';
import { matchReply } from './reply.js';
import type { Script } from './sender.js';

export interface LocalHelper {
  readonly script: Script;
  readonly client: Node;
  /** True if the client is a local variable, which each call has to pass. */
  readonly takesClient: boolean;
  /** The method that the helper follows, or the first statement of its module. */
  readonly host: Node;
  /** True if an earlier fix has written it. */
  readonly exists: boolean;
}

export const LOCAL_HELPER = `delete${OWNER_SUFFIX}`;

/** Null if the release reads as well in place, or if its client, its logger or the type of its key is known only there. */
export function matchLocalHelper(
  use: JavaScriptUse,
  script: Script,
  all: readonly Site[],
): LocalHelper | null {
  const { call, command, key } = use;
  const client = command.receiver;
  if (!client || !isPlainRelease(use) || nodesIn(client).some(({ type }) => type === 'Super')) return null;
  const takesClient = isLocal(client);
  if (isTypeScript(call) && (takesClient || !hasType(key, 'string') || !isAlwaysSet(unwrap(client))))
    return null;
  const host = findHost(call, !takesClient && nodesIn(client).some(({ type }) => type === 'ThisExpression'));
  if (!host) return null;
  const exists =
    !takesClient &&
    listCompareAndDeletes(command).some(
      ({ fn, script: { keys } }) =>
        functionName(fn) === LOCAL_HELPER &&
        (ownerOf(fn) ? fn.parent : fn).parent === host.parent &&
        keys.every(asParameter),
    );
  const releases = all.filter((site) => site.use.path === use.path && isPlainRelease(site.use));
  const isWanted = releases.length > 1 || needsCallback(call);
  const isNameFree = (): boolean =>
    nodesIn(sourceOf(call).ast).every((node) => propertyName(node) !== LOCAL_HELPER);
  // Any DEL of the file may get to share the helper.
  const hasOneClient = fileOf(call)
    .facts()
    .commands.every(
      ({ op, queued, receiver }) =>
        op !== 'del' ||
        queued ||
        !receiver ||
        (textOf(receiver) === textOf(client) && isLocal(receiver) === takesClient),
    );
  return exists || (isWanted && hasOneClient && isNameFree())
    ? { script, client, takesClient, host, exists }
    : null;
}

/** True if the expression reads a variable of a function. */
const isLocal = (expression: Node): boolean =>
  nodesIn(expression).some((node) => {
    const variable = bindingOf(node);
    return !!variable && readsOf(variable).includes(node) && variable.scope.block.type !== 'Program';
  });

const isPlainRelease = ({ role, call, command, wrappers }: JavaScriptUse): boolean =>
  role === 'release' &&
  command.op === 'del' &&
  !command.queued &&
  !command.callback &&
  wrappers.length === 0 &&
  !isOptionalChain(call);

/** True if the warning could only follow in a `.then`. */
const needsCallback = (call: CallExpression): boolean =>
  matchReply(call, { isUnread: false, isCompared: false, handlesLoss: true, isConditional: false }).kind ===
  'promise';

/** The outermost place that has the same logger as the command. */
function findHost(call: Node, needsThis: boolean): Node | undefined {
  const member = functionsAround(call).find(({ type }) => type !== 'ArrowFunctionExpression')?.parent;
  const hosts = [
    ...(needsThis ? [] : sourceOf(call).ast.body.slice(0, 1)),
    ...(member?.type === 'MethodDefinition' && !member.static ? [member] : []),
  ];
  return hosts.find((host) => writeOwnWarning(host, '') === writeOwnWarning(call, ''));
}
