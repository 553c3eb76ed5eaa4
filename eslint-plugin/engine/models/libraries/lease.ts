/** A lock that a library has acquired, with its handle and abort signal. */
import { tracked } from '../../caches.ts';
import { callValue } from '../../interpreter/calls.ts';
import { raise } from '../../interpreter/flow.ts';
import { ASYNC_DISPOSE, DISPOSE } from '../../interpreter/keys.ts';
import { fulfilled, pending, rejected, whenReady } from '../../interpreter/promises.ts';
import type { ExternalCall } from '../../interpreter/run.ts';
import {
  bool,
  clientReply,
  constant,
  leavesOf,
  nativeFunction,
  NULL,
  plainObject,
  propertyIn,
  TRUE,
  UNDEFINED,
  unknown,
  type Instance,
  type Unknown,
  type Value,
} from '../../interpreter/values.ts';
import type { Failure, LockLibrary } from '../../knowledge/libraries.ts';
import type { Node } from '../../syntax.ts';
import { beginCommand, UNREACHABLE } from '../redis/begin.ts';
import type { Command, KeyState, Server } from '../redis/server.ts';

export type LeaseOperation = 'delete' | 'extend';

const ZERO = constant(0);

/** Each call that would have thrown for a lost lease, with the number of events before it. */
export const leaseChecksOf = tracked<KeyState, Pick<Command, 'eventIndex' | 'site'>[]>(() => []);

export class Lease {
  readonly library: LockLibrary;
  readonly handle: Instance;
  /** Aborted when the lock is lost. */
  readonly signal: Unknown;

  private readonly server: Server;
  private readonly keyState: KeyState;
  private readonly acquireCall: ExternalCall;
  private readonly major: number | undefined;
  private wasRefused = false;
  /** The number of re-entrant acquires that have not been released. */
  private reentries = 0;

  /** @param major the installed version of the library, where that is known */
  constructor(
    server: Server,
    library: LockLibrary,
    keyState: KeyState,
    acquireCall: ExternalCall,
    major: number | undefined,
  ) {
    this.server = server;
    this.library = library;
    this.keyState = keyState;
    this.acquireCall = acquireCall;
    this.major = major;
    this.signal = unknown(`signal:${this.siteId}`, 'member', { name: 'signal' });
    this.handle = this.makeHandle();
    keyState.onLost = () => {
      this.abort();
    };
  }

  private get siteId(): string {
    const { scope, site } = this.acquireCall;
    return scope.activation.idAt(site);
  }

  private makeHandle(): Instance {
    return { ...plainObject(`lock:${this.siteId}`, this.properties()), open: true };
  }

  /** False once the key has been handed to the other request. */
  private get isOwn(): boolean {
    return this.keyState.holder === this.acquireCall.scope.activation.request;
  }

  /** True if the other request holds the key, or a release or renewal was refused. */
  get isLost(): boolean {
    return this.wasRefused || !this.isOwn;
  }

  isOf(held: KeyState | null): boolean {
    return this.keyState === held && this.isOwn;
  }

  /** The argument of the callback that runs under the lock. */
  get forWork(): Value {
    return this.library.name === 'lockproof' ? this.handle : this.signal;
  }

  reenter(): void {
    this.reentries += 1;
  }

  /** Releases or renews the lease. */
  perform(kind: LeaseOperation, call: ExternalCall): Value {
    const callback = call.args.at(-1);
    const result = this.send(kind, call);
    return callback?.kind === 'function' ? invokeCallback(callback, result, call) : result;
  }

  private send(kind: LeaseOperation, call: ExternalCall): Value {
    const { server, library, keyState } = this;
    const command = beginCommand(server, library, { ...call, args: [keyState.key, keyState.value] });
    if (server.isDown(command)) return outageResult(library, kind, call);
    if (kind === 'delete' && this.reentries > 0) {
      this.reentries -= 1;
      return operationResult(library, kind, true, call);
    }
    const now = server.find(keyState.key);
    const isHeld = now === keyState && this.isOwn && server.valueSeenBy(command, keyState) === keyState.value;
    server.recordEffect(command, isHeld ? kind : 'miss', keyState.key, now, null);
    if (!isHeld) {
      if (!this.isLost) this.abort();
      this.wasRefused = true;
      if (kind === 'delete' && library.reportsLoss) notifyLoss(call, 'log');
      return operationResult(library, kind, false, call);
    }
    if (kind === 'delete') server.remove(keyState);
    command.reply = clientReply(true, [true]);
    return kind === 'extend' && library.lost === 'throws'
      ? fulfilled(call.scope.activation.idAt(call.site), (command.reply = this.extended(command, call)))
      : operationResult(library, kind, true, call);
  }

  /**
   * The handle that a renewal returns. Using a stale handle is recorded but does not throw, so later defects are still
   * found.
   */
  private extended(command: Command, { self, args }: ExternalCall): Instance {
    const { server, library, keyState, handle, major } = this;
    if (major === undefined || !library.replaces.includes(major)) return handle;
    const used = [args[0], self].find((value) => value?.id === handle.id);
    if (used?.kind !== 'object') return handle;
    if (used.properties.get('expiration') === ZERO)
      server.recordEffect(command, 'staleHandle', keyState.key, keyState, null);
    used.properties.set('expiration', ZERO);
    // The id says which lease a handle belongs to.
    return { ...this.makeHandle(), id: handle.id };
  }

  /** Any read of the signal counts as checking for loss. */
  readSignal(name: string): Value | undefined {
    this.keyState.lossChecked = true;
    if (name === 'aborted') return bool(this.isLost);
    if (name === 'throwIfAborted') return this.throwIfLost;
    return undefined;
  }

  /** Passing the signal to external code counts as checking for loss. */
  noteListeners(): void {
    this.keyState.lossChecked ||= this.hasListeners();
  }

  /** Notifies the external code that received the signal. */
  private abort(): void {
    if (this.hasListeners()) notifyLoss(this.acquireCall, 'call');
  }

  /** True if an external call received the signal, alone or inside the handle. */
  private hasListeners(): boolean {
    return this.acquireCall.scope.run.events.some(
      ({ kind, values }) =>
        kind === 'call' && values.some((value) => leavesOf(value).some(({ id }) => id === this.signal.id)),
    );
  }

  private get throwIfLost(): Value {
    return nativeFunction(`throwIfLost of ${this.keyState.symbolicKey}`, (_args, site, _self, { run }) => {
      this.keyState.lossChecked = true;
      leaseChecksOf(this.keyState).push({ site, eventIndex: run.events.length });
      return this.isLost ? raise(errorAt(this.acquireCall.site)) : UNDEFINED;
    });
  }

  private *properties(): Generator<readonly [string, Value]> {
    const { library, keyState, acquireCall, signal, major } = this;
    const method = (name: string, perform: (call: ExternalCall) => Value): readonly [string, Value] => [
      name,
      nativeFunction(`${name} of ${keyState.symbolicKey}`, (args, site, self, scope) =>
        perform({ ...acquireCall, scope, self, site, args, written: args, name }),
      ),
    ];
    const act = (name: string, kind: LeaseOperation): readonly [string, Value] =>
      method(name, (call) => this.perform(kind, call));
    if (library.lost === 'unsuccessful') yield ['success', TRUE];
    if (library.token) yield [library.token, keyState.value];
    for (const name of library.releases) yield act(name, 'delete');
    for (const name of library.extends) yield act(name, 'extend');
    if (library.name === 'lockproof') {
      yield ['key', keyState.key];
      yield ['signal', signal];
      yield ['throwIfLost', this.throwIfLost];
      // After `keepLease`, this call only ends the renewal: the program releases the lock itself.
      if (acquireCall.site !== keyState.acquire.site)
        yield ['letExpire', nativeFunction('letExpire', () => UNDEFINED)];
      yield act(ASYNC_DISPOSE, 'delete');
      yield [DISPOSE, UNDEFINED];
      const held = nativeFunction('held', () => ((keyState.lossChecked = true), bool(!this.isLost)));
      yield ['held', { kind: 'accessor', id: 'held', get: held, set: null }];
    }
    for (const name of major === undefined ? [] : (library.missing[major] ?? []))
      yield method(name, (call) => this.callMissing(call));
  }

  /** Calls a method that this version doesn't have. */
  private callMissing(call: ExternalCall): never {
    const { server, library, keyState } = this;
    server.recordEffect(beginCommand(server, library, call), 'missingMethod', keyState.key, keyState, null);
    return raise(errorAt(call.site));
  }
}

/** Records that the library reported a lost lock, to a log or to a listener. */
export function notifyLoss({ scope, site }: ExternalCall, kind: 'call' | 'log'): void {
  scope.record(kind, site, 'lost', `lost@${site.range[0]}`, []);
}

/** The error that a library throws at a call. */
export const errorAt = (site: Node): Value =>
  unknown(`LockError@${site.range[0]}`, 'member', { name: 'LockError' });

const OUTCOME = 'outcome:';

/** True for the `{ released }` of a release. */
export const isOutcome = (value: Value | undefined): boolean => !!value?.id.startsWith(OUTCOME);

/** The result of a release or renewal. */
export function operationResult(
  library: LockLibrary,
  kind: LeaseOperation,
  success: boolean,
  call: ExternalCall,
): Value {
  const id = call.scope.activation.idAt(call.site);
  if (kind === 'delete' && library.outcome)
    return fulfilled(id, plainObject(OUTCOME + id, [[library.outcome, bool(success)]]));
  if (!success) return fail(library.lost, call);
  if (library.name === 'lockproof') return fulfilled(id, TRUE);
  return fulfilled(id, library.lost === 'unsuccessful' ? withSuccess(id, true) : clientReply(true, [true]));
}

const withSuccess = (id: string, success: boolean): Instance => ({
  ...plainObject(`result:${id}`, [['success', bool(success)]]),
  open: true,
});

/** The result when Redis is unreachable. */
export const outageResult = (library: LockLibrary, kind: LeaseOperation, call: ExternalCall): Value =>
  kind === 'delete' && library.outcome && !throws(library, call)
    ? operationResult(library, kind, false, call)
    : rejected(call.scope.activation.idAt(call.site), UNREACHABLE);

const throws = ({ throwOption }: LockLibrary, { args }: ExternalCall): boolean =>
  throwOption !== null && optionOf(throwOption, args) !== undefined;

/** Reads an option from the first argument that has it. */
export const optionOf = (name: string, args: readonly Value[]): Value | undefined =>
  args.map((arg) => propertyIn(arg, name)).find(Boolean);

export function fail(how: Failure, call: ExternalCall): Value {
  const id = call.scope.activation.idAt(call.site);
  switch (how) {
    case 'throws':
      return rejected(id, errorAt(call.site));
    case 'null':
      return fulfilled(id, NULL);
    case 'false':
      return fulfilled(id, clientReply(false, [false]));
    case 'unsuccessful':
      return fulfilled(id, withSuccess(id, false));
    case 'nothing':
      return fulfilled(id, UNDEFINED);
    case 'waits':
      return pending(id);
  }
}

/** `redlock.lock(key, ttl, (error, lock) => …)` */
export function invokeCallback(callback: Value, result: Value, { scope, site }: ExternalCall): Value {
  whenReady(scope.run, result, (state, value) => {
    callValue(callback, null, state === 'rejected' ? [value, UNDEFINED] : [NULL, value], site, scope);
  });
  return UNDEFINED;
}
