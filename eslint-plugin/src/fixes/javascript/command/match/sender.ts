/** Decides how a compare-and-delete or compare-and-expire is sent: by the runtime, or by the client's own `eval`. */
import { dialectOf, type ClientLibrary } from 'lockproof-engine/clients';
import { contains, isOfType } from 'lockproof-engine/syntax';
import { mayBeList, suitsRuntime } from '../../../../project/description/uses/key-operands.ts';
import type { Site } from '../../../../project/description/sites/index.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { calleeName, functionOf, isOptionalChain } from '../../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { skipsKeyPrefix } from '../../../../semantic/redis/key-prefix.ts';
import { listEffects } from '../../../../semantic/effects/index.ts';
import { listChain } from '../../../../semantic/syntax/functions.ts';
import { isDropped, withEmptyFallback } from '../../../../semantic/flow/reply-uses.ts';
import { fileOf, isTypeScript, nodesIn, sourceOf, textOf } from '../../../../semantic/sources.ts';
import { statementOf, statementStartingWith } from '../../../../semantic/syntax/statements.ts';
import { hasType, mayHaveType } from '../../../../semantic/types/infer.ts';
import type { CallExpression, Node } from '../../../../support/types.ts';
import { mayImportRuntime, supportsRuntime } from '../../../manifest.ts';
import { caveatAt, decline, type Caveat } from '../../../draft/index.ts';
import { channelOf, type ArgumentForm, type Channel } from '../channel.ts';
import { clientText } from '../client.ts';
import { standInsAnswer } from '../stand-in-eval.ts';
import type { LuaNote } from '../../../texts/lua-notes.ts';
import { Names } from '../../text/names.ts';
import { ttlOf, type Ttl } from '../operands.ts';
import { unquotedTextOf, type TokenRef } from '../token-ref.ts';
import { isShownTtl } from '../../../../project/description/premises/sections.ts';
import { isFloating } from '../../../../project/description/errors.ts';
import { matchLocalHelper, type LocalHelper } from './local-helper.ts';
import type { LockContext } from './plain.ts';

export interface Script {
  readonly channel: Channel;
  readonly form: ArgumentForm;
  /** Null for a release. */
  readonly ttl: Ttl | null;
  /** The value that a SET stores in place of the old one. */
  readonly newValue: Node | null;
  /** True if a renewal also sets a missing key. */
  readonly takesFreeKey?: boolean;
  /** Why the runtime does not send the command. */
  readonly note: LuaNote;
}

export type DirectSender = {
  /** An expression for the client. */
  readonly client: string;
  /** Set if `client` is a new constant, which gets this value above this statement. */
  readonly lookup?: { readonly value: Node; readonly statement: Node };
  /** The client or the token, if it may be missing, in which case nothing is sent. */
  readonly requires: readonly string[];
  readonly doubts: readonly Caveat[];
} & (
  | { readonly kind: 'script'; readonly script: Script }
  | { readonly kind: 'local'; readonly helper: LocalHelper }
  | {
      readonly kind: 'runtime';
      readonly ttl: Ttl | null;
      readonly option: 'exact' | 'throws' | null;
      readonly convertsToken: boolean;
      readonly emptyCatch: Node | null;
    }
);

interface Needs extends LockContext {
  /** True if the code depends on an error from Redis. */
  readonly throws: boolean;
  /** True if the key and the token are shown to be text, and the token serves one acquire. Any others need `throws`. */
  readonly isText: boolean;
  /** True if a failure is no loss. The runtime and a local helper would report one. */
  readonly servesNonHolders: boolean;
}

export function matchSender(use: JavaScriptUse, token: TokenRef, needs: Needs): DirectSender {
  const { all, within, needsScript, servesNonHolders } = needs;
  const { call, command, key, role } = use;
  const emptyCatch = needs.isText ? findEmptyCatch(call) : null;
  const throws = (needs.throws && !emptyCatch) || !needs.isText;
  // The copy of a wrapper gets one key where the original takes a list.
  const isPerKey = !!within?.oneKey;
  const channel = channelOf(command, use.wrappers.length > 0 || isPerKey);
  const { library } = channel;
  const doubts = channel.doubts.filter(
    ({ change }) => change !== 'stubClient' || !standInsAnswer(use, channel),
  );
  if (channel.reply === 'callback') decline('answersCallback', call);
  if (!isPerKey && mayBeList(key)) decline('severalKeys', call);
  const receiver = command.receiver ? matchClient(use, command.receiver, all) : { client: '' };
  const newValue = role === 'overwrite' ? matchNewValue(use, library) : null;
  const ttl = role === 'release' ? null : (ttlOf(use) ?? decline('unreadTtl', call));
  if (ttl && !isShownTtl(ttl.node)) doubts.push(caveatAt('ttlMayBeMissing', ttl.node));
  const requires = isOptionalChain(call) ? [receiver.client] : [];
  if (needs.takesFreeKey) {
    const script = { ...matchScript(channel, call, 'luaForNewValue'), ttl, takesFreeKey: true };
    return { kind: 'script', script, ...receiver, requires, doubts };
  }
  // The runtime would refuse a stub, which can be given an `eval`.
  const mayBeStub = channel.doubts.some(({ change }) => change === 'stubClient');
  const findObstacle = (): LuaNote | null => {
    if (newValue) return 'luaForNewValue';
    if (needsScript) return needsScript;
    if (skipsKeyPrefix(command.call)) return 'luaForPrefix';
    if (!channel.suitsRuntime) return 'luaForClient';
    // Only the runtime can tell how an unidentified client spells `eval`.
    if (!library || token.isLease) return null;
    if (!mayImportRuntime(fileOf(call)))
      return supportsRuntime(fileOf(call)) ? 'luaForDevDependency' : 'luaForOldNode';
    if (mayBeStub) return 'luaForClient';
    if (servesNonHolders) return 'luaForNonHolders';
    if (within?.oneKey ? within.oneKey.type !== 'string' : !suitsRuntime(key)) return 'luaForKey';
    return !ttl && hasRacingHandler(call) ? 'luaForOrder' : null;
  };
  const note = findObstacle();
  if (note) {
    if (token.isNullable && !newValue) requires.push(unquotedTextOf(token));
    const script = { ...matchScript(channel, call, note), ttl, newValue };
    const keepsReply = isDropped(call) || (!use.guard && requires.length === 0);
    const takesToken = token.isString || !isTypeScript(call);
    const helper =
      keepsReply && takesToken && !within && !servesNonHolders && matchLocalHelper(use, script, all);
    return helper
      ? { kind: 'local', helper, ...receiver, requires, doubts }
      : { kind: 'script', script, ...receiver, requires, doubts };
  }
  // The command of an unidentified client may have answered without a promise, and nothing would handle that of the runtime.
  if (!library && (ttl || throws) && isFloating(call)) decline('otherClient', call);
  if (narrowsToken(use, token) || (token.isNullable && token.parsed)) requires.push(unquotedTextOf(token));
  const option = ttl ? 'exact' : throws ? 'throws' : null;
  const convertsToken = needsConversion(use, token, library);
  return { kind: 'runtime', ttl, option, convertsToken, emptyCatch, ...receiver, requires, doubts };
}

/**
 * True if nothing waits for the command, and its handlers do more than log. The runtime settles later than the client, which would
 * move their effects behind the code that follows.
 */
function hasRacingHandler(call: CallExpression): boolean {
  const end = listChain(call).at(-1) ?? call;
  return isFloating(end) && listEffects(end).some((effect) => functionOf(effect) !== functionOf(call));
}

/** The script of a release. */
export const matchScript = (channel: Channel, at: Node, note: LuaNote): Script => ({
  channel,
  note,
  form: channel.form ?? decline('otherClient', at),
  ttl: null,
  newValue: null,
});

/** The client of `client?.del(key)` is tested and then used, so one that a call or an index yields goes into a constant first. */
function matchClient(
  use: JavaScriptUse,
  value: Node,
  all: readonly Site[],
): Pick<DirectSender, 'client' | 'lookup'> {
  const { call, guard } = use;
  const isComputed = (node: Node): boolean =>
    isOfType(node, 'CallExpression', 'AwaitExpression') ||
    (node.type === 'MemberExpression' && node.computed);
  if (!isOptionalChain(call) || !nodesIn(value).some(isComputed)) return { client: clientText(use) };
  const statement = statementStartingWith(replyNode(call));
  // Two such commands of one block would declare the same name.
  const isNeighbour = (other: Site): boolean =>
    other.call !== call &&
    other.use.role !== 'acquire' &&
    statementOf(other.call)?.parent === statement?.parent;
  if (!statement?.parent || guard || all.some(isNeighbour)) decline('computedClient', call);
  return {
    client: new Names().declare(statement.parent, 'client', 'lockClient'),
    lookup: { value, statement },
  };
}

function matchNewValue(
  { call, command: { value, options }, wrappers }: JavaScriptUse,
  library: ClientLibrary | null,
): Node {
  if (!value || wrappers.length > 0 || options.get || options.hidden) decline('newValue', call);
  // Such a client turns an argument of EVAL into the same text as one of SET.
  const isConverted = dialectOf(library).converts === 'text' && !mayHaveType(value, 'object');
  return hasType(value, 'string') || isConverted ? value : decline('valueType', value);
}

/** TypeScript lets a GET's reply be compared with a header or an `unknown`, but the runtime takes neither. */
const needsConversion = (
  { call, guard }: JavaScriptUse,
  { isString, isLease }: TokenRef,
  library: ClientLibrary | null,
): boolean =>
  isTypeScript(call) &&
  !isString &&
  !isLease &&
  dialectOf(library).converts !== 'json' &&
  !!guard?.owner &&
  calleeName(guard.read.command.call) === 'get' &&
  !mayHaveType(guard.owner, 'bytes');

/** True if other code behind the check relies on it to show that there is a token. */
const narrowsToken = ({ call, guard }: JavaScriptUse, { isNullable, text }: TokenRef): boolean =>
  isTypeScript(call) &&
  isNullable &&
  !!guard &&
  nodesIn(functionOf(call) ?? call).some(
    (node) => node.range[0] > guard.test.node.range[1] && !contains(call, node) && textOf(node) === text,
  );

/** A `.catch(() => {})` on a dropped reply. The runtime's release needs none, as it rejects only on request. */
function findEmptyCatch(call: CallExpression): CallExpression | null {
  const caught = withEmptyFallback(call);
  const isAwaited = caught !== call && replyNode(caught).type === 'AwaitExpression';
  return isAwaited && isDropped(call) && sourceOf(call).getCommentsInside(caught).length === 0
    ? caught
    : null;
}
