/** Models the calls of lock libraries on the Redis model. */
import { callValue } from '../../interpreter/calls.ts';
import { catchThrown } from '../../interpreter/flow.ts';
import { fulfilled, pending, reject, rejected, resolve, whenReady } from '../../interpreter/promises.ts';
import type { ExternalCall } from '../../interpreter/run.ts';
import {
  bool,
  concat,
  constant,
  fresh,
  NULL,
  propertyIn,
  TRUE,
  truth,
  UNDEFINED,
  unknown,
  type Unknown,
  type Value,
} from '../../interpreter/values.ts';
import {
  LIBRARIES,
  type AcquireMethod,
  type ArgumentLocation,
  type LockLibrary,
} from '../../knowledge/libraries.ts';
import { calleePath } from '../platform.ts';
import { beginCommand, UNREACHABLE } from '../redis/begin.ts';
import { changeIfOwner } from '../redis/scripts.ts';
import type { KeyState, Server } from '../redis/server.ts';
import { keepLease, trackLease } from './kept-lease.ts';
import {
  fail,
  invokeCallback,
  Lease,
  notifyLoss,
  operationResult,
  optionOf,
  outageResult,
  type LeaseOperation,
} from './lease.ts';

const METHODS: ReadonlySet<string> = new Set(
  LIBRARIES.flatMap((library) => [
    ...Object.keys({ ...library.acquires, ...library.queries }),
    ...library.releases,
    ...library.extends,
    ...library.forces,
  ]).concat('keepLease', 'trackLease'),
);

export class Libraries {
  /** Indexed by the id of the handle, or of the object that acquired the lock. */
  readonly leases = new Map<string, Lease>();
  /** The key of each object whose acquire was refused, by the object's id. */
  private readonly refused = new Map<string, Value>();
  /** The ids of the promises that a `disposer` returned. */
  private readonly disposers = new Set<string>();
  private readonly server: Server;
  private readonly majors: Readonly<Record<string, number>>;

  /** @param majors the installed major versions, by package */
  constructor(server: Server, majors: Readonly<Record<string, number>>) {
    this.server = server;
    this.majors = majors;
  }

  /** Returns undefined if the call does not belong to a lock library. */
  call(call: ExternalCall): Value | undefined {
    const { callee, name, isNew, self, scope, site, args } = call;
    if (callee.kind !== 'unknown' || (self && !METHODS.has(name))) return undefined;
    const [first] = args;
    if (name === 'using' && first?.kind === 'promise' && this.disposers.has(first.id)) {
      const lease = this.leases.get(first.value.id);
      return lease ? this.section(lease, call, { isDisposer: true }) : first;
    }
    const library = libraryOf(callee, self, name) ?? (first && this.libraryOfHandle(first, name));
    if (!library) return undefined;
    if (isNew || (library.factories.test(name) && !self))
      return unknown(scope.activation.idAt(site), 'member', {
        name: library.semaphores?.test(name) ? name : library.name,
        from: args,
        module: callee.module,
      });
    if (name === 'trackLease') return trackLease(call);
    if (name === 'keepLease') {
      const kept = keepLease(this.server, library, call);
      if (kept) this.leases.set(kept.handle.id, kept);
      return kept?.handle ?? NULL;
    }
    const method = library.acquires[name];
    if (method) {
      const callback = args.at(-1);
      const callsBack =
        callback?.kind === 'function' && !['callbackResult', 'disposer'].includes(method.returns);
      const result = this.acquire(library, method, callsBack ? { ...call, args: args.slice(0, -1) } : call);
      if (method.returns === 'disposer') this.disposers.add(result.id);
      return callsBack ? invokeCallback(callback, result, call) : result;
    }
    const query = library.queries[name];
    if (query) return bool(this.isHeld(library, query, call));
    if (library.forces.includes(name)) return this.force(library, call);
    if (!changesLease(library, name)) return undefined;
    const operation = library.releases.includes(name) ? 'delete' : 'extend';
    if (library.byToken?.includes(name)) return this.byToken(library, operation, call, args);
    const lease =
      [args[0], self].map((of) => of && this.leases.get(of.id)).find(Boolean) ??
      this.leaseOfCopy(library, args[0]) ??
      (library.isThreadOwned ? this.leaseAt(this.server.find(keyOf(library, call))) : undefined);
    if (lease) return lease.perform(operation, call);
    // The runtime accepts the null of a refused acquire, and sends nothing for it.
    const held = library.clientFirst && !self ? args[args.length > 2 ? 2 : 0] : undefined;
    if (held && scope.run.isMissing(held)) return operationResult(library, operation, false, call);
    const key = self && this.refused.get(self.id);
    if (key && operation === 'delete') return this.releaseNothing(library, key, call);
    return library.clientFirst && args.length > 2
      ? this.byToken(library, operation, call, args.slice(1))
      : undefined;
  }

  /** Reads a property of a lease's abort signal; undefined for any other value. */
  member(of: Unknown, name: string): Value | undefined {
    for (const lease of this.leases.values()) if (lease.signal.id === of.id) return lease.readSignal(name);
    return undefined;
  }

  private acquire(library: LockLibrary, method: AcquireMethod, call: ExternalCall): Value {
    const { server } = this;
    const { scope, site, args, self } = call;
    const key = keyOf(library, call);
    const command = beginCommand(server, library, { ...call, args: [key, ...args] });
    if (server.isDown(command)) return rejected(scope.activation.idAt(site), UNREACHABLE);
    const given = library.tokenOption && read({ option: library.tokenOption }, library, call);
    const generated =
      library.hasObjectToken && self
        ? fresh('unique', self.id, 'perRequest')
        : fresh('unique', scope.activation.idAt(site), 'perRequest', scope.activation.request);
    const token = given && given.kind === 'constant' && given.value ? given : generated;
    const held = server.findContended(command, key, token);
    const own = isReentrant(library, method, call) ? this.leaseAt(held) : undefined;
    if (own) {
      own.reenter();
      if (method.returns === 'callbackResult') return this.section(own, call);
      if (self) this.leases.set(self.id, own);
      return fulfilled(scope.activation.idAt(site), TRUE);
    }
    if (held) {
      server.recordEffect(command, 'refused', key, server.find(key), null);
      if (self) this.refused.set(self.id, key);
      return fail(waitsForEver(method, call) ? 'waits' : method.refused, call);
    }
    const keyState = server.put(command, key, token);
    const ttl = read(library.ttl, library, call);
    if (ttl || library.expires) server.expire(keyState, command, ttl ? { unit: 'PX', value: ttl } : null);
    keyState.renews = isRenewed(library, method, call);
    server.recordEffect(command, 'acquire', key, keyState, null, keyState.ttl);
    const major = library.packages.test(self?.kind === 'unknown' ? (self.module ?? '') : '')
      ? this.majors[library.name]
      : undefined;
    const lease = new Lease(server, library, keyState, call, major);
    const handle = method.returns === 'success' && self ? self : lease.handle;
    this.leases.set(handle.id, lease);
    if (method.returns === 'callbackResult') return this.section(lease, call);
    return fulfilled(scope.activation.idAt(site), method.returns === 'success' ? TRUE : lease.handle);
  }

  /** The library of a handle that is passed to one of that library's methods, on whatever receiver. */
  private libraryOfHandle({ id }: Value, name: string): LockLibrary | undefined {
    const library = this.leases.get(id)?.library;
    return library && changesLease(library, name) ? library : undefined;
  }

  /** The lease of a handle that the program has rebuilt around its token, as in `release({ key, value })`. */
  private leaseOfCopy({ token }: LockLibrary, copy: Value | undefined): Lease | undefined {
    const given = token && propertyIn(copy, token);
    if (!token || !given) return undefined;
    return [...this.leases.values()].find(({ handle }) => propertyIn(handle, token)?.id === given.id);
  }

  /** The holder's lease on a key. */
  private leaseAt(held: KeyState | null): Lease | undefined {
    return [...this.leases.values()].find((lease) => lease.isOf(held));
  }

  private isHeld(library: LockLibrary, by: 'own' | 'any', call: ExternalCall): boolean {
    const held = this.server.find(keyOf(library, call));
    return held !== null && (by === 'any' || held.holder === call.scope.activation.request);
  }

  /** Deletes the lock regardless of its owner. */
  private force(library: LockLibrary, call: ExternalCall): Value {
    const key = keyOf(library, call);
    // It is recorded as a plain command, because no token is compared.
    const command = beginCommand(this.server, null, { ...call, args: [key] });
    const held = this.server.find(key);
    this.server.recordEffect(command, held ? 'delete' : 'miss', key, held, null);
    if (held) this.server.remove(held);
    return fulfilled(call.scope.activation.idAt(call.site), (command.reply = bool(held !== null)));
  }

  /** A release after a refused acquire. */
  private releaseNothing(library: LockLibrary, key: Value, call: ExternalCall): Value {
    const command = beginCommand(this.server, library, { ...call, args: [key] });
    this.server.recordEffect(command, 'miss', key, this.server.find(key), null);
    return operationResult(library, 'delete', false, call);
  }

  /** Runs the callback under the lock, then releases it. A disposer passes on the handle, and catches a failed release. */
  private section(lease: Lease, call: ExternalCall, { isDisposer = false } = {}): Value {
    const { scope, site, args } = call;
    const { run } = scope;
    const end = pending(scope.activation.idAt(site));
    const given = isDisposer ? lease.handle : lease.forWork;
    const work = catchThrown(
      () => callValue(args.at(-1) ?? UNDEFINED, null, [given], site, scope),
      (error) => rejected('work', error),
    );
    whenReady(run, work, (state, value) => {
      lease.noteListeners();
      // The last argument is the work, which must not be taken for a Node-style callback.
      const released = lease.perform('delete', { ...call, args: [] });
      if (state === 'rejected') reject(run, end, value);
      else if (lease.isLost && !isDisposer) resolve(run, end, fail('throws', call));
      else
        whenReady(run, released, () => {
          resolve(run, end, value);
        });
    });
    return end;
  }

  /** `releaseLease(client, key, token)` and `renewLease(client, key, token, ttlMs)`, for code that keeps its own token. */
  private byToken(
    library: LockLibrary,
    kind: LeaseOperation,
    call: ExternalCall,
    operands: readonly Value[],
  ): Value {
    const [key = NULL, token = NULL, ttl = unknown('missing TTL', 'parameter')] = operands;
    const command = beginCommand(this.server, library, { ...call, args: [key, token] });
    if (this.server.isDown(command)) return outageResult(library, kind, call);
    const done = changeIfOwner(this.server, command, key, token, kind === 'delete' ? undefined : ttl);
    if (done) command.reply = TRUE;
    else if (kind === 'delete' && library.reportsLoss) notifyLoss(call, 'log');
    return operationResult(library, kind, done, call);
  }
}

function libraryOf(callee: Unknown, self: Value | null, method: string): LockLibrary | undefined {
  const { module } = callee;
  const library = module === null ? undefined : LIBRARIES.find(({ packages }) => packages.test(module));
  if (library || self?.kind !== 'unknown') return library;
  return LIBRARIES.find(
    ({ receiverNames, distinctiveMethod }) =>
      distinctiveMethod === method || receiverNames?.test(calleePath(self, self.name)),
  );
}

const changesLease = (library: LockLibrary, method: string): boolean =>
  library.releases.includes(method) || library.extends.includes(method);

const waitsForEver = ({ waitLimitAt }: AcquireMethod, { args }: ExternalCall): boolean =>
  waitLimitAt !== undefined && truth(args[waitLimitAt] ?? UNDEFINED) === false;

/** Reads an argument or option of the call, or of its receiver's constructor. */
function read(
  where: ArgumentLocation,
  { clientFirst }: LockLibrary,
  { args, self }: ExternalCall,
): Value | undefined {
  const constructorArgs = self?.kind === 'unknown' ? self.from : [];
  if ('option' in where) return optionOf(where.option, [...args, ...constructorArgs]);
  const found =
    'made' in where ? constructorArgs[where.made] : args[where.argument + (clientFirst && !self ? 1 : 0)];
  return found?.kind === 'list' ? found.items[0] : found;
}

function keyOf(library: LockLibrary, call: ExternalCall): Value {
  const given = read(library.key, library, call) ?? call.self ?? NULL;
  return library.prefix === '' ? given : concat([constant(library.prefix), given]);
}

/** Unknown options are assumed to enable renewal. */
function isRenewed(library: LockLibrary, { renews }: AcquireMethod, call: ExternalCall): boolean {
  if (library.renewOption === null) return renews;
  const option = read({ option: library.renewOption }, library, call);
  if (option) return truth(option) !== false;
  const afterKey = call.args.slice(library.clientFirst && !call.self ? 2 : 1);
  return renews || afterKey.some((arg) => arg.kind === 'unknown' || (arg.kind === 'object' && arg.open));
}

/** True if the holder of a key may acquire it again. An unknown option is assumed to allow it. */
function isReentrant(library: LockLibrary, method: AcquireMethod, call: ExternalCall): boolean {
  const { isThreadOwned, reentrantOption, semaphores } = library;
  if (isThreadOwned || (call.self?.kind === 'unknown' && semaphores?.test(call.self.name))) return true;
  const option = reentrantOption === undefined ? undefined : read({ option: reentrantOption }, library, call);
  return method.returns === 'callbackResult' && !!option && truth(option) !== false;
}
