/** Recognises the calls of Redis clients, and executes them on the server model. */
import { raise } from '../../interpreter/flow.ts';
import type { ExternalCall } from '../../interpreter/run.ts';
import { Scope, type Activation } from '../../interpreter/scope.ts';
import {
  fingerprintAll,
  itemIndexOf,
  listOf,
  NULL,
  propertyIn,
  TRUE,
  UNDEFINED,
  unknown,
  type Value,
} from '../../interpreter/values.ts';
import { FIRST_WITH_KEY_PREFIX } from '../../knowledge/clients.ts';
import { canonicalName, isRawMethod, namesCommand } from '../../knowledge/command-aliases.ts';
import { isModelledCommand } from '../../knowledge/commands.ts';
import { isClientName } from '../../knowledge/vocabulary.ts';
import { calledName, functionAround, inferredName, receiverName, someNode, type Node } from '../../syntax.ts';
import type { ProjectSettings } from '../index.ts';
import { calleePath } from '../platform.ts';
import { deliverReply, endsWithCallback, type Send } from './delivery.ts';
import {
  delegatedMethod,
  hasCustomNxOption,
  readEval,
  readKeys,
  readRaw,
  unwrapCommandObject,
  type ScriptCall,
} from './arguments.ts';
import { beginCommand, packageOf, UNREACHABLE } from './begin.ts';
import { executeCommand } from './commands.ts';
import { FieldLocks, type KeyCommand } from './field-lock.ts';
import { isListedByGlob } from './keys.ts';
import { isOfOtherStore, isOtherReceiver } from './receivers.ts';
import { batchReply, replyOf, returnsSynchronously, type ClientVersion } from './replies.ts';
import { readRest, responseWith, REST_CLIENT, splitPipeline } from './rest.ts';
import { globOf, listsStrings, streamOf } from './scans.ts';
import { runOnServer, type Scripts } from './scripts.ts';
import type { Command, Server } from './server.ts';
import { hasNxOption, readSpelling } from './spellings.ts';

/** Commands that wait for `exec()`. */
interface Batch {
  readonly queued: Send[];
  readonly atomic: boolean;
  /** A redis-py pipeline sends the commands between WATCH and MULTI immediately. */
  isWatching: boolean;
}

const UNKNOWN_TTL = unknown('time to live', 'parameter');

const BATCHES = new Set(['multi', 'pipeline', 'batch']);
const EXECS = new Set(['exec', 'execaspipeline', 'execatomic', 'exectransaction']);

/** Method names that other objects have too, so the receiver is checked. */
const COMMON = new Set([
  'get',
  'keys',
  'scan',
  'set',
  'del',
  'unlink',
  'exists',
  'expire',
  'persist',
  'watch',
  'incr',
]);

export class Clients {
  private readonly batches = new Map<string, Batch>();
  /** Receivers that have sent SET NX, and so are clients whatever their name. */
  private readonly proven = new Set<string>();
  private readonly fieldLocks = new FieldLocks();
  private readonly server: Server;
  private readonly scripts: Scripts;
  /** The qualified names of the configured clients. */
  private readonly named: readonly string[];

  private readonly majors: Readonly<Record<string, number>>;

  constructor(server: Server, scripts: Scripts, { majors = {}, names }: ProjectSettings) {
    this.majors = majors;
    this.named = names.clients;
    this.server = server;
    this.scripts = scripts;
  }

  /** Returns undefined if the call is not a Redis command. */
  call(outer: ExternalCall): Value | undefined {
    const call = withoutSignal(withoutHelper(outer));
    const words = readRest(call);
    if (words) return this.sendOverHttp(words, call);
    const self = call.self ?? receiverOf(call.callee);
    const { name } = call;
    if (name === 'scanStream' || name === 'scanIterator') return this.scanAll(call);
    if (name === 'defineCommand') this.scripts.define(call.args);
    const args = [...call.args];
    const callback = endsWithCallback(call) ? args.pop() : undefined;
    const batch = self && this.batches.size > 0 ? this.batches.get(self.id) : undefined;
    if (batch && EXECS.has(canonicalName(name))) return this.exec(batch, callback, call);
    if (batch?.isWatching && canonicalName(name) === 'multi') {
      batch.isWatching = false;
      return UNDEFINED;
    }
    if (BATCHES.has(name.toLowerCase()) && self && !callback) return this.open(call, args);
    const sender =
      this.quorumReply(self, call) ??
      this.prepare(name, self, args, call) ??
      (batch && !batch.isWatching && args.length > 0 ? otherCommand(call) : undefined);
    if (!sender) return undefined;
    if (batch && canonicalName(name) === 'watch') batch.isWatching = true;
    if (!self || !batch || batch.isWatching) {
      const isPlain = call.self !== null && /^set(?:nx)?$/i.test(name);
      if (!callback && isPlain && returnsSynchronously(this.kindOf(call.self)))
        return this.sendAtOnce(sender);
      const opensTransaction = !batch && canonicalName(name) === 'watch' && isUsedAsTransaction(call.site);
      const reply = deliverReply(opensTransaction ? () => this.watch(sender, call) : sender, callback, call);
      if (reply.kind === 'promise' && name === 'get' && packageOf(self) === null && !this.isKnownClient(self))
        reply.mayBePlain = true;
      return reply;
    }
    batch.queued.push(() => {
      const reply = sender();
      // go-redis reads each command's reply after the pipeline has run.
      call.scope.run.expandos.set(`${self.id}.reply@${call.site.range[0]}`, reply);
      return reply;
    });
    return self;
  }

  private sendOverHttp(words: readonly Value[], call: ExternalCall): Value | undefined {
    const pipeline = splitPipeline(words);
    const sends = (pipeline ?? [words]).map((each) =>
      this.prepare('call', REST_CLIENT, each, { ...call, self: REST_CLIENT }),
    );
    if (!sends.some(Boolean)) return undefined;
    const replies = sends.map((send) => (send ?? otherCommand(call))());
    return responseWith(pipeline ? replies : (replies[0] ?? NULL), call);
  }

  /** A client's loop around SCAN. It is left to count as external work unless it would find a key of this run. */
  private scanAll(call: ExternalCall): Value | undefined {
    const options = readSpelling('scan', call.args).args;
    const glob = globOf(options);
    if (!listsStrings(options) || !this.server.keyStates.some(({ key }) => isListedByGlob(glob, key)))
      return undefined;
    const keys = this.dispatch({ name: 'keys', args: [glob] }, call);
    if (call.name === 'scanStream') return streamOf(keys);
    // Since version 5, node-redis yields batches instead of single keys.
    return (this.majors.redis ?? 0) >= 5 ? listOf(`batches of ${keys.id}`, [keys]) : keys;
  }

  /** Further clients in a list are assumed to be quorum members that reply like the first. */
  private quorumReply(self: Value | null, { site }: ExternalCall): Send | undefined {
    const first = this.server.commands.findLast((command) => command.site === site);
    return first && self && (itemIndexOf(self) ?? 0) > 0 ? () => first.reply ?? UNDEFINED : undefined;
  }

  private isKnownClient(self: Value | null): boolean {
    return (
      self?.kind === 'unknown' &&
      (this.proven.has(self.id) || this.named.includes(calleePath(self, self.name)))
    );
  }

  private sendAtOnce(send: Send): Value {
    const { length } = this.server.commands;
    send();
    const command = this.server.commands[length];
    if (command) command.reply = TRUE;
    return TRUE;
  }

  private kindOf(client: Value | null): ClientVersion {
    const name = packageOf(client);
    return { name, major: name === null ? null : (this.majors[name] ?? null) };
  }

  private open({ scope, site, name, self }: ExternalCall, args: readonly Value[]): Value {
    const opened = unknown(`${name}:${scope.activation.idAt(site)}`, 'member', {
      name,
      from: self ? [self] : [],
    });
    const batch: Batch = { queued: [], atomic: name.toLowerCase() === 'multi', isWatching: false };
    this.batches.set(opened.id, batch);
    // `multi([['del', key], …])`
    for (const item of args[0]?.kind === 'list' ? args[0].items : []) {
      const [command, ...rest] = item.kind === 'list' ? item.items : [];
      const call = { scope, site, callee: opened, self: opened, name: '', args: rest, isNew: false };
      if (command?.kind === 'constant')
        batch.queued.push(this.prepare(String(command.value), opened, rest, call) ?? (() => NULL));
    }
    return opened;
  }

  /** Devvit's `watch` returns the transaction, on which `multi`, the commands and `exec` are then called. */
  private watch(send: Send, call: ExternalCall): Value {
    send();
    const transaction = this.open(call, []);
    this.batches.set(transaction.id, { queued: [], atomic: true, isWatching: true });
    const command = this.server.commands.at(-1);
    if (command) command.reply = transaction;
    return transaction;
  }

  private exec({ queued, atomic }: Batch, callback: Value | undefined, call: ExternalCall): Value {
    // If ioredis is the only installed client, the transaction has its reply format.
    const isOnly = 'ioredis' in this.majors && !('redis' in this.majors || '@upstash/redis' in this.majors);
    const library = packageOf(call.self) ?? (isOnly ? 'ioredis' : null);
    const sendAll = (): Value =>
      atomic && !this.server.startTransaction(queued.length)
        ? NULL
        : listOf(
            `replies:${call.scope.activation.idAt(call.site)}`,
            queued.splice(0).map((send) => batchReply(send(), library, call.scope.run)),
          );
    return deliverReply(sendAll, callback, call);
  }

  /** Returns undefined if the call is not a Redis command. */
  private prepare(
    method: string,
    self: Value | null,
    args: readonly Value[],
    call: ExternalCall,
  ): Send | undefined {
    // JavaScript's own `eval`
    if (method === 'eval' && self === null && args.length === 1) return undefined;
    // `has` is no general alias, because the prescan could not tell `cache.has(key)` from a Set.
    const name = method === 'has' ? 'exists' : canonicalName(method);
    if (name === 'script' || name === 'scriptload') return () => this.scripts.load(args);
    // Untraced initialisation sends nothing, so that all runs number their commands alike.
    if (call.scope.run.hidden) return undefined;
    const own = self && /^(?:exec|eval|evalsha)$/.test(name) && this.scripts.createdBy(self);
    if (own) return () => this.run({ script: own, ...readKeys(args[0] ?? UNDEFINED, args.slice(1)) }, call);
    const script = this.scripts.named(method, self, call.scope);
    if (script) {
      const [first = UNDEFINED, ...rest] = args;
      const keys =
        script.keys === null || first.kind === 'list'
          ? readKeys(first, rest)
          : { keys: args.slice(0, script.keys), args: args.slice(script.keys) };
      return () => this.run({ script: script.text, ...keys }, call);
    }
    const { activation } = call.scope;
    if (isRawMethod(method) || startsWithCommand(method, args, self)) {
      const raw = readRaw(unwrapCommandObject(args, call.site));
      if (!raw) return undefined;
      const sent = this.fieldLocks.asCommandOnLease(raw.name, raw.args, activation) ?? raw;
      return isModelledCommand(sent.name) || sent.name.startsWith('eval')
        ? () => this.dispatch(sent, sentBy(raw.name, call))
        : undefined;
    }
    const hsetex = name === 'hsetex' ? readSpelling(name, args, this.kindOf(self)) : null;
    const onField = this.fieldLocks.asKeyCommand(name, hsetex?.args ?? args, activation);
    if (onField)
      return () =>
        this.dispatch(hsetex?.hasUnknownOption ? { ...onField, hasUnknownOption: true } : onField, call);
    if (!isModelledCommand(name) && !/^eval(?:sha)?$/.test(name)) return undefined;
    if (isOfOtherStore(name, call.callee, args)) return undefined;
    if (self && (name === 'setnx' || hasNxOption(args))) this.proven.add(self.id);
    if (
      (args.length === 0 && name !== 'unwatch') ||
      (COMMON.has(name) && self === null && isUtility(call.callee) && !hasNxOption(args)) ||
      (COMMON.has(name) && !this.isKnownClient(self) && isOtherReceiver(self, method, args, call.site))
    )
      return undefined;
    if (name === 'set' && hasCustomNxOption(args))
      return () => this.dispatch({ name: 'setnx', args: [...args.slice(0, 2), UNKNOWN_TTL] }, call);
    return () => this.dispatch({ name, args }, call, this.kindOf(self));
  }

  /** @param spelledFor the client whose own method is called; null if the arguments have the server's form */
  private dispatch(sent: KeyCommand, call: ExternalCall, spelledFor: ClientVersion | null = null): Value {
    const { name, args, onField } = sent;
    if (name.startsWith('eval')) {
      const read = readEval(args);
      if (read) return this.run({ ...read, script: this.scripts.textOf(read.script) }, call);
    }
    const spelled = readSpelling(name, args, spelledFor);
    const command = this.begin({ ...call, name, args: spelled.args });
    if (onField) command.onField = onField;
    const { run } = call.scope;
    const hasUnknownOption = spelled.hasUnknownOption || !!sent.hasUnknownOption;
    const raw = executeCommand(
      name,
      command.args,
      { server: this.server, command, range: null },
      { hasUnknownOption },
    );
    const stored = command.args[name === 'msetex' ? 2 : 1];
    // A generated token is never empty.
    if (stored?.kind === 'unknown' && stored.origin === 'result') run.assume(stored);
    // The value of a held key is never empty.
    if (command.effects.some(({ kind, keyState }) => kind === 'read' && keyState)) run.assume(raw);
    return (command.reply = replyOf(command, raw, this.kindOf(call.self)));
  }

  private begin(call: ExternalCall): Command {
    const command = beginCommand(this.server, null, call);
    if (this.isVerbatim(call)) command.isVerbatim = true;
    return this.server.isDown(command) ? raise(UNREACHABLE) : command;
  }

  /** A `Command` of ioredis may be given the prefix itself. Only node-redis takes a list. */
  private isVerbatim({ callee, isNew, written = [] }: ExternalCall): boolean {
    const [first] = written;
    if (isNew) return !propertyIn(written[2], 'keyPrefix');
    if (callee.kind !== 'unknown' || callee.name !== 'sendCommand') return false;
    return first?.kind === 'unknown' && first.path.at(-1) === 'new'
      ? !propertyIn(first.from[2], 'keyPrefix')
      : (this.majors.redis ?? Infinity) >= FIRST_WITH_KEY_PREFIX;
  }

  private run(script: ScriptCall, call: ExternalCall): Value {
    const command = this.begin({ ...call, name: 'eval', args: [...script.keys, ...script.args] });
    const raw = runOnServer(script, this.server, command, this.fieldLocks);
    return (command.reply = replyOf(command, raw, this.kindOf(call.self)));
  }
}

/** True for a wrapper's `send('SET', …)`, and for Upstash's `exec(['SET', …])`. */
function startsWithCommand(method: string, [first]: readonly Value[], self: Value | null): boolean {
  if (method !== 'exec' || first?.kind !== 'list')
    return first?.kind === 'constant' && namesCommand(first.value, method);
  const [word] = first.items;
  return word?.kind === 'constant' && (packageOf(self) !== null || namesCommand(word.value, method));
}

/** True for the `watch` of `const transaction = await redis.watch(key)`, if `transaction.multi()` follows. */
function isUsedAsTransaction(watch: Node): boolean {
  const { parent } = watch;
  const name = parent?.type === 'AwaitExpression' && inferredName(parent.parent, parent);
  const fn = name && functionAround(watch);
  return !!fn && someNode(fn, (node) => calledName(node) === 'multi' && receiverName(node) === name);
}

/** An unmodelled command in a batch counts as external work and keeps its position among the replies. */
function otherCommand({ scope, site, name, args, self }: ExternalCall): Send {
  const id = `${site.range[0]}(${fingerprintAll(args)})`;
  scope.run.events.push({ kind: 'call', site, name, id, scope, values: args, self });
  const reply = unknown(scope.activation.idAt(site), 'result', { name, from: args });
  scope.run.assume(reply);
  const fails = scope.run.callFails();
  return () => (fails ? raise(UNREACHABLE) : reply);
}

/** Attributes a raw command to the caller that names it, not to `const send = (...words) => client.call(...words)`. */
function sentBy(name: string, call: ExternalCall): ExternalCall {
  let sender = call;
  const isName = (value: Value): boolean =>
    value.kind === 'list'
      ? value.items.some(isName)
      : value.kind === 'constant' && String(value.value).toLowerCase() === name;
  for (let at: Activation = call.scope.activation; at.caller && at.site; at = at.caller)
    if (at.args.some(isName))
      sender = { ...call, site: at.site, written: at.args, scope: new Scope(call.scope, at.caller) };
  return sender;
}

/** True for `get` in `import { get } from 'lodash'`. A scoped package may be the project's own wrapper around Redis. */
const isUtility = (callee: Value): boolean =>
  callee.kind === 'unknown' &&
  callee.origin === 'import' &&
  /^[a-z]/.test(callee.module ?? '') &&
  !isClientName(callee.module);

/** `promisify(client.set)(key, …)`: the receiver is that of the method. */
const receiverOf = (callee: Value): Value | null =>
  callee.kind === 'unknown' && callee.origin === 'member' ? (callee.from[0] ?? null) : null;

/** `ninvoke(client, 'del', key)` is `client.del(key)`. */
function withoutHelper(call: ExternalCall): ExternalCall {
  const name = delegatedMethod(call.site);
  return name === null ? call : { ...call, name, self: call.args[0] ?? null, args: call.args.slice(2) };
}

/** Drops the signal of `client.del(key, signal)`. */
const withoutSignal = (call: ExternalCall): ExternalCall =>
  propertyIn(call.args.at(-1), 'aborted') ? { ...call, args: call.args.slice(0, -1) } : call;
