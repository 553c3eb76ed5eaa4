/** Decides how a compare-and-delete or compare-and-expire is sent: by the runtime, or by the client's own `eval`. */
import { dialectOf, type ClientLibrary } from 'lockproof-engine/clients';
import { contains } from 'lockproof-engine/syntax';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { calleeName, functionOf, isOptionalChain, wrapped } from '../../../../semantic/ast.js';
import { listEffects } from '../../../../semantic/effects.js';
import { listChain } from '../../../../semantic/functions.js';
import { fileOf, isTypeScript, nodesIn, textOf } from '../../../../semantic/sources.js';
import { hasType, mayHaveType } from '../../../../semantic/types.js';
import type { CallExpression, Node } from '../../../../support/types.js';
import { mayImportRuntime } from '../../../manifest.js';
import { decline, type Caveat } from '../../../plan/draft.js';
import { channelOf, type ArgumentForm, type Channel } from '../channel.js';
import { clientText } from '../client.js';
import { mayBeList, suitsRuntime, ttlOf, type Ttl } from '../operands.js';
import type { TokenRef } from '../token-ref.js';
import { isFloating, mayRejectUnhandled } from '../unhandled.js';

export interface Script {
  readonly channel: Channel;
  readonly form: ArgumentForm;
  /** Null for a release. */
  readonly ttl: Ttl | null;
  /** The value that a SET stores in place of the old one. */
  readonly newValue: Node | null;
}

export type DirectSender = {
  /** An expression for the client. */
  readonly client: string;
  /** What may be missing, in which case nothing is sent. */
  readonly requires: readonly ('client' | 'token')[];
  readonly doubts: readonly Caveat[];
} & (
  | { readonly kind: 'script'; readonly script: Script }
  | {
      readonly kind: 'runtime';
      readonly ttl: Ttl | null;
      readonly option: 'exact' | 'throws' | null;
      readonly convertsToken: boolean;
    }
);

interface Needs {
  /** True if the code depends on an error from Redis. */
  readonly throws: boolean;
  /** True if a renewal sets the TTL that the lock was acquired with. */
  readonly keepsTtl?: boolean;
  /** True if the command names a list of keys, and the new one gets them one by one. */
  readonly isPerKey?: boolean | undefined;
  readonly needsScript?: boolean | undefined;
  /** True if a failure is no loss. The runtime would publish one. */
  readonly isSilent?: boolean;
}

export function matchSender(
  use: JavaScriptUse,
  token: TokenRef,
  { throws, keepsTtl, isPerKey = false, needsScript, isSilent }: Needs,
): DirectSender {
  const { call, command, key, role } = use;
  const channel = channelOf(command, use.wrappers.length > 0 || isPerKey);
  const [{ library }, doubts] = [channel, [...channel.doubts]];
  if (channel.reply === 'callback') decline('answersCallback', call);
  if (!isPerKey && mayBeList(key)) decline('severalKeys', call);
  const client = command.receiver ? matchClient(use) : '';
  const newValue = role === 'overwrite' ? matchNewValue(use, library) : null;
  const ttl = role === 'release' ? null : (ttlOf(use) ?? decline('unreadTtl', call));
  const requires: DirectSender['requires'][number][] = isOptionalChain(call) ? ['client'] : [];
  // The runtime rejects when Redis stalls, where the client would have waited.
  const mayCrash = (): boolean => (!!ttl || throws) && mayRejectUnhandled(call);
  // The runtime would refuse a stub, which can be given an `eval`.
  const mayBeStub = doubts.some(({ change }) => change === 'stubClient');
  const prefersRuntime =
    !mayBeStub &&
    !isSilent &&
    mayImportRuntime(fileOf(call)) &&
    (isPerKey || suitsRuntime(key)) &&
    !mayCrash() &&
    (!!ttl || !hasRacingHandler(call));
  // The runtime stores no new value, but only it can tell how an unidentified client spells `eval`.
  if (newValue || needsScript || !channel.suitsRuntime || (library && !token.isLease && !prefersRuntime)) {
    if (token.isNullable && !newValue) requires.push('token');
    return {
      kind: 'script',
      script: { ...matchScript(channel, call), ttl, newValue },
      client,
      requires,
      doubts,
    };
  }
  // The old command may have answered without a promise, and nothing would handle that of the runtime.
  if (mayCrash() && isFloating(call)) decline('otherClient', call);
  if (mayCrash()) doubts.push({ change: 'runtimeErrors', at: use });
  if (narrowsToken(use, token) || (token.isNullable && token.parsed)) requires.push('token');
  const needsOption = ttl ? !keepsTtl || !ttl.suitsLease : throws;
  const option = ttl ? 'exact' : 'throws';
  return {
    kind: 'runtime',
    ttl,
    option: needsOption ? option : null,
    convertsToken: needsConversion(use, token, library),
    client,
    requires,
    doubts,
  };
}

/**
 * True if nothing waits for the command, and its handlers do more than log. The runtime settles later than the client, which would
 * move their effects behind the code that follows.
 */
function hasRacingHandler(call: CallExpression): boolean {
  const end = listChain(call).at(-1) ?? call;
  const { parent } = wrapped(end);
  const isUnawaited = parent?.type === 'ExpressionStatement' || parent?.type === 'UnaryExpression';
  return isUnawaited && listEffects(end).some((effect) => functionOf(effect) !== functionOf(call));
}

/** The script of a release. */
export const matchScript = (channel: Channel, at: Node): Script => ({
  channel,
  form: channel.form ?? decline('otherClient', at),
  ttl: null,
  newValue: null,
});

/** The client of `client?.del(key)` is tested and then used, so one that a call or an index yields would be evaluated twice. */
function matchClient(use: JavaScriptUse): string {
  const { call, command } = use;
  const isComputed = (node: Node): boolean =>
    node.type === 'CallExpression' ||
    node.type === 'AwaitExpression' ||
    (node.type === 'MemberExpression' && node.computed);
  const isRepeated =
    isOptionalChain(call) && !!command.receiver && nodesIn(command.receiver).some(isComputed);
  return isRepeated ? decline('computedClient', call) : clientText(use);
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
