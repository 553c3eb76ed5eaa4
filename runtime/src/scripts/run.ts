/** Sends scripts, and falls back to fewer keys where a server refuses the companion keys. */
import type { ClientAdapter, RedisAdapter, ScriptArgument } from '../clients/adapter.ts';
import { kindOf } from '../clients/error-kinds.ts';
import { redactCommand } from '../clients/redact.ts';
import type { LockTarget } from '../keys.ts';
import { voteOn } from '../quorum.ts';
import { ACQUIRE, NEXT_FENCE, ROTATE } from './index.ts';
import { newCommandId, parseInteger, verifyReply } from './replies.ts';
import type { Script, ScriptName, ScriptTemplate } from './template.ts';

/** Nothing was sent. */
export class ClientClosedError extends Error {
  constructor(library: string) {
    super(`the ${library} client is not open (was it closed, or not connected yet?)`);
  }
}

type ScriptKeys = Pick<LockTarget, 'redis' | 'locks'> &
  Partial<Record<'queues' | 'fences' | 'receipts', readonly string[]>>;

/**
 * - `hash`: by EVALSHA, and as text if the server lacks the script.
 * - `text`: always takes one round trip, so the command runs before whatever the caller sends next, such as QUIT.
 * - `once`: as the application's own EVAL. The client alone decides whether it is resent, how long it may take, and how it fails.
 */
export type SendAs = 'hash' | 'text' | 'once';

/** For a command that must not go by its hash. */
export const asText = (sendAs?: SendAs): SendAs => (sendAs === 'once' ? sendAs : 'text');

const NONE: readonly string[] = [];

/** @param recover handles a failure, without the cost of another promise on success */
export function runScript(
  { redis, locks, queues = NONE, fences = NONE, receipts = NONE }: ScriptKeys,
  template: ScriptTemplate,
  args: readonly ScriptArgument[],
  sendAs: SendAs = 'hash',
  recover?: (error: unknown) => Promise<unknown>,
): Promise<unknown> {
  if (sendAs !== 'once' && redis.isClosed()) return Promise.reject(new ClientClosedError(redis.library));
  const isRelease = template.scriptName === 'release';
  if ('nodes' in redis) {
    // The vote does not wait for a slow member, so an acquire resent after NOSCRIPT could land behind its release.
    const how = template === ACQUIRE || template === ROTATE ? 'text' : sendAs;
    return voteOn(redis, { locks, isRelease }, (node) =>
      runScript({ redis: node, locks, queues, fences, receipts }, template, args, how).then(parseInteger),
    ).catch(recover);
  }
  const isWrapped = redis.isWrapped?.() === true;
  const script = template({
    count: locks.length,
    hasQueues: queues.length > 0,
    hasFences: fences.length > 0,
    hasReceipt: receipts.length > 0,
    trustsReplies: redis.matchesReplies === true && !isWrapped,
  });
  const keys =
    queues.length + fences.length + receipts.length === 0
      ? locks
      : [...locks, ...queues, ...fences, ...receipts];
  const id = script.echoesId ? newCommandId() : null;
  const verify = id ? (reply: unknown): unknown => verifyReply(redis, id, reply) : null;
  // The server may lack the script, and a second round trip would wait behind the caller's next command, such as QUIT or BLPOP.
  const isFirstUse = isRelease && markFirstUse(redis, script);
  const command: Command = {
    redis,
    script,
    keys,
    args: id ? [...args, id] : args,
    sendAs: isFirstUse || isWrapped ? asText(sendAs) : sendAs,
  };
  if (redis.onPrimary && CONFIRMING.includes(script.name))
    return redis.onPrimary(() => send(command, null)).then(verify, recover);
  return send(command, verify, recover);
}

/** The scripts whose reply lets the caller work. */
const CONFIRMING: readonly ScriptName[] = ['acquire', 'renew', 'rotate'];

interface Command {
  redis: ClientAdapter;
  script: Script;
  keys: readonly string[];
  args: readonly ScriptArgument[];
  sendAs: SendAs;
}

/** All failures share one handler, because each further promise on the way of a reply slows every command. */
function send(
  command: Command,
  verify: ((reply: unknown) => unknown) | null,
  recover?: (error: unknown) => Promise<unknown>,
): Promise<unknown> {
  return callClient(command).then(verify, (firstError: unknown) => {
    const { redis, sendAs } = command;
    const fail = (error: unknown): Promise<unknown> => {
      // The server forgets scripts on a restart, a failover, SCRIPT FLUSH or eviction.
      if (sendAs === 'hash' && kindOf(error) === 'noScript')
        return send({ ...command, sendAs: 'text' }, verify, recover);
      redactCommand(error, sendAs === 'once');
      if (recover) return recover(error);
      throw error;
    };
    const resent = sendAs === 'once' ? null : redis.resend?.(firstError, () => callClient(command));
    return resent ? resent.then(verify, fail) : fail(firstError);
  });
}

/** A mock or a wrapper may throw, or return something other than a promise. */
function callClient({ redis, script, keys, args, sendAs }: Command): Promise<unknown> {
  try {
    if (sendAs === 'hash' && script.sha !== null && redis.evalSha)
      return redis.evalSha(script.sha, keys, args);
    if (sendAs === 'once' && redis.evalOnce) return Promise.resolve(redis.evalOnce(script.text, keys, args));
    return Promise.resolve(redis.eval(script.text, keys, args, script));
  } catch (error) {
    // oxlint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- the client's own error is passed on
    return Promise.reject(error);
  }
}

const sentScripts = new WeakMap<ClientAdapter, { connection: unknown; scripts: Set<Script> }>();

/** Returns true once for each script and connection. */
function markFirstUse(redis: ClientAdapter, script: Script): boolean {
  const connection = redis.connection?.();
  let sent = sentScripts.get(redis);
  if (!sent || sent.connection !== connection) {
    sent = { connection, scripts: new Set() };
    sentScripts.set(redis, sent);
  }
  if (sent.scripts.has(script)) return false;
  sent.scripts.add(script);
  return true;
}

/** How long a client sends single keys after a Cluster refused several during a slot migration. */
const MIGRATION_MS = 5_000;
const migratingUntil = new WeakMap<RedisAdapter, number>();

/** Like {@link runScript}, but the lock keeps working if its queues or receipt are refused or its slot is migrating. */
export function runWithFallback(
  keys: ScriptKeys,
  template: ScriptTemplate,
  args: readonly ScriptArgument[],
  sendAs?: SendAs,
): Promise<unknown> {
  const { redis, queues = NONE, fences = NONE, receipts = NONE } = keys;
  const optionalKeys = queues.length + receipts.length;
  if (optionalKeys + fences.length === 0) return runScript(keys, template, args, sendAs);
  const until = redis.isCluster ? migratingUntil.get(redis) : undefined;
  if (until !== undefined && redis.clock.now() < until) return runSeparately(keys, template, args, sendAs);
  return runScript(keys, template, args, sendAs, (error) => {
    const kind = kindOf(error);
    if (redis.isCluster && (kind === 'migrating' || kind === 'slowOrMigrating')) {
      migratingUntil.set(redis, redis.clock.now() + MIGRATION_MS);
      return runSeparately(keys, template, args, sendAs);
    }
    if (optionalKeys === 0 || kind !== 'keysRefused') throw error;
    return runWithFallback({ ...keys, queues: NONE, receipts: NONE }, template, args, sendAs);
  });
}

/** The fencing token is issued in a second step. That is safe because a reply after the lease's deadline is never used. */
async function runSeparately(
  { redis, locks, fences = NONE }: ScriptKeys,
  template: ScriptTemplate,
  args: readonly ScriptArgument[],
  sendAs: SendAs | undefined,
): Promise<unknown> {
  const reply = await runScript({ redis, locks }, template, args, asText(sendAs));
  const needsFence = fences.length > 0 && template.scriptName !== 'release' && Number(reply) > 0;
  return needsFence ? runScript({ redis, locks: fences }, NEXT_FENCE, [], 'text') : reply;
}
