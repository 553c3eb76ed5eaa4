/** The server model. It tracks which request holds each key, records effects, and injects request B as the plan says. */
import { isListItem, unknown, type Value } from '../../interpreter/values.ts';
import { competitorToken, competitorValue } from './competitor.ts';
import { isPartOf, modelMayMatch, patternOf, symbolicKeyOf } from './keys.ts';
import type { Command, Effect, EffectKind, KeyState, Ttl } from './records.ts';

export type * from './records.ts';

/** The point at which B acquires the lock. */
export interface Interleaving {
  /** The number of one of A's commands. */
  readonly at: number;
  /**
   * - `alreadyHeld`: B holds the key when the command arrives.
   * - `heldBriefly`: the same, and B releases it right afterwards.
   * - `heldWithoutTtl`: the same, and B crashed before setting a TTL.
   * - `expiredAndTaken`: just before the command, A's keys expire and B acquires them.
   * - `expiredAndFreed`: the same, and B has released them again.
   * - `takenAfterRelease`: just before the command, B acquires the keys that A released.
   * - `reportedLost`: no key changes, but every command from this site sees B's token.
   */
  readonly when:
    | 'alreadyHeld'
    | 'heldBriefly'
    | 'heldWithoutTtl'
    | 'expiredAndTaken'
    | 'expiredAndFreed'
    | 'takenAfterRelease'
    | 'reportedLost';
  /** If the command is a read, the value that A would store. B's value derives from it. */
  readonly stores?: Value;
  /** True if B stores the same value as A. */
  readonly isAlike?: boolean;
}

/** A key that A is assumed to hold at a command, because code outside this run acquired it. */
export interface PreheldKey {
  readonly at: number;
  readonly key: Value;
}

export interface ServerFaults {
  /** By the pattern of a held key: the patterns that stand for it in a later step. That step's other keys are data. */
  readonly aliases?: ReadonlyMap<string, readonly string[]>;
  readonly interleaving?: Interleaving;
  readonly preheld?: PreheldKey;
  /** A key that a command finds missing. What a key holds is otherwise unknown until the run has written it. */
  readonly absent?: PreheldKey;
  /** The range of command numbers during which Redis is unreachable, with an exclusive end. */
  readonly outage?: readonly [number, number];
}

/** The number of a command that stands for the acquire of a preheld key. */
const BEFORE_RUN = -1;

export const isAssumedAcquire = ({ number }: Command): boolean => number === BEFORE_RUN;

/** True for a key that the run is assumed to hold, because other code has acquired it. */
export const isAcquiredElsewhere = ({ acquire }: KeyState): boolean => isAssumedAcquire(acquire);

export const causes = ({ effects }: Command, ...kinds: readonly EffectKind[]): boolean =>
  effects.some(({ kind }) => kinds.includes(kind));

/** The keys on which a command has had one of these effects. */
export const keysWith = ({ effects }: Command, ...kinds: readonly EffectKind[]): Value[] =>
  effects.flatMap(({ kind, key }) => (kinds.includes(kind) ? key : []));

/** True if a command has had this effect on a key that B held. */
export const causesOnB = ({ effects }: Command, wanted: EffectKind): boolean =>
  effects.some(({ kind, holder }) => kind === wanted && holder === 'B');

const CHANGES: ReadonlySet<EffectKind> = new Set(['acquire', 'increment', 'write', 'delete', 'extend']);

/** The list that a key is an item of, else the key itself. */
const listOf = (key: Value): Value => (key.kind === 'unknown' && isListItem(key) ? key.from[0] : null) ?? key;

/** Names a key so that all keys made of the items of one list get one name. */
const familyOf = (key: Value): string => symbolicKeyOf(key).replaceAll(/\[\d+\](?=›)/g, '[]');

export class Server {
  readonly commands: Command[] = [];
  readonly keyStates: KeyState[] = [];
  /** Every key that A created, in order, including those that it no longer holds. */
  readonly acquired: KeyState[] = [];
  /** Every key that B created, if B runs the program too. */
  readonly acquiredByB: KeyState[] = [];
  private readonly released: KeyState[] = [];
  /** The symbolic keys under WATCH, and those that have changed since. */
  private readonly watched = new Set<string>();
  private readonly changed = new Set<string>();
  private hasExpired = false;
  /** The command numbers of the last transaction, with an exclusive end. */
  private transaction: readonly [number, number] = [0, 0];
  /** The keys that were held when the current step began. */
  private before: readonly KeyState[] = [];
  /** Indexed by the id of the key. */
  private readonly preheldKeys = new Map<string, KeyState>();

  private readonly plan: ServerFaults;

  constructor(plan: ServerFaults) {
    this.plan = plan;
  }

  /** Registers a command before it executes, and lets B act first if the plan says so. */
  begin(
    command: Omit<Command, 'number' | 'effects' | 'ownerChecks' | 'scriptErrors' | 'reply' | 'transaction'>,
  ): Command {
    const number = this.commands.length;
    const [first, next] = this.transaction;
    const transaction = number < next ? first : null;
    const begun: Command = {
      number,
      transaction,
      effects: [],
      ownerChecks: [],
      scriptErrors: [],
      reply: null,
      ...command,
    };
    this.commands.push(begun);
    const { preheld } = this.plan;
    if (preheld?.at === begun.number) this.prehold(preheld.key, begun);
    this.interleave(number, number + 1);
    return begun;
  }

  /** Lets B act if its interleaving point lies in a range of command numbers. */
  private interleave(first: number, next: number): void {
    const { interleaving } = this.plan;
    if (!interleaving || interleaving.at < first || interleaving.at >= next) return;
    if (interleaving.when === 'expiredAndTaken') this.expireAll();
    if (interleaving.when === 'expiredAndFreed') for (const held of [...this.keyStates]) this.remove(held);
    if (interleaving.when === 'takenAfterRelease')
      for (const keyState of this.released.splice(0)) {
        this.keyStates.push(keyState);
        this.handOver(keyState);
      }
  }

  /** The keys that B holds, if the plan lets it act just before this command. */
  takenOverAt({ number }: Command): KeyState[] {
    return this.plan.interleaving?.at === number ? this.keyStates.filter(({ holder }) => holder === 'B') : [];
  }

  /** True if the command falls into the planned outage. */
  isDown({ number }: Command): boolean {
    const [first, next] = this.plan.outage ?? [0, 0];
    return number >= first && number < next;
  }

  /** True if the plan or an earlier delete shows that a key which no request holds does not exist. */
  isAbsent(key: Value, { number }: Command): boolean {
    const { absent } = this.plan;
    return (
      (absent?.at === number && absent.key.id === key.id) ||
      this.commands.some((command) => keysWith(command, 'delete').some(({ id }) => id === key.id))
    );
  }

  /** A's keys expire, and B acquires them. */
  expireAll(): void {
    if (!this.hasExpired)
      for (const keyState of this.keyStates) if (keyState.holder === 'A') this.handOver(keyState);
    this.hasExpired = true;
  }

  /** Lets a lock and all keys with a TTL expire, without giving them to anyone. */
  expireKeys(lock: KeyState | undefined): void {
    const lasting = this.keyStates.filter((keyState) => keyState !== lock && !keyState.expires);
    for (const { key } of this.keyStates.splice(0, Infinity, ...lasting)) this.touch(key);
  }

  private handOver(keyState: KeyState): void {
    keyState.holder = 'B';
    keyState.expires = true;
    if (!this.plan.interleaving?.isAlike) keyState.value = competitorToken(keyState.value, keyState.key);
    this.changed.add(keyState.symbolicKey);
    keyState.onLost?.();
  }

  private prehold(key: Value, first: Command): KeyState {
    const token = unknown('token of the caller', 'state', { name: 'token' });
    first.activation.run.assume(token);
    const acquire: Command = { ...first, number: BEFORE_RUN, effects: [] };
    const keyState = this.put(acquire, key, token);
    this.expire(keyState, acquire, null);
    this.preheldKeys.set(key.id, keyState);
    if (this.hasExpired) this.handOver(keyState);
    return keyState;
  }

  /** If one key of a list is preheld, all are. */
  private preheldSibling(key: Value): KeyState | null {
    const { preheld } = this.plan;
    const first = preheld && this.commands[preheld.at];
    if (!first || this.preheldKeys.has(key.id)) return null;
    const list = listOf(key);
    const whole = this.preheldKeys.get(list.id);
    if (whole) return this.keyStates.includes(whole) ? whole : null;
    return key.id !== preheld.key.id && familyOf(key) === familyOf(preheld.key)
      ? this.prehold(key, first)
      : null;
  }

  find(key: Value): KeyState | null {
    const symbolicKey = symbolicKeyOf(key);
    const exact = this.keyStates.find((keyState) => keyState.symbolicKey === symbolicKey);
    const others = this.before.filter((keyState) => this.keyStates.includes(keyState));
    if (exact || others.length === 0) return exact ?? this.preheldSibling(key);
    const pattern = patternOf(key);
    const matching = others.filter(
      (held) =>
        this.plan.aliases?.get(held.pattern)?.includes(pattern) ?? modelMayMatch(held.pattern, pattern),
    );
    return matching.find((held) => held.pattern === pattern) ?? matching[0] ?? null;
  }

  /** Starts a step. Keys from earlier steps are then also matched by pattern, since variable names may differ. */
  nextStep(): void {
    this.before = [...this.keyStates];
  }

  valueSeenBy({ site }: Command, { value, key, holder }: KeyState): Value {
    const { interleaving } = this.plan;
    const isReportedLost =
      interleaving?.when === 'reportedLost' &&
      holder === 'A' &&
      this.commands[interleaving.at]?.site === site;
    return isReportedLost ? competitorToken(value, key) : value;
  }

  /** True if a command finds in a key what its own request has stored. */
  showsOwnValue(command: Command, keyState: KeyState): boolean {
    return (
      keyState.holder === command.activation.request && this.valueSeenBy(command, keyState) === keyState.value
    );
  }

  /** Finds a key, first creating it for B if the plan says that B already holds it. */
  findContended(command: Command, key: Value, value: Value): KeyState | null {
    const found = this.find(key);
    // `SET question:7` does not alias `question:7:lock`. A script's read must see the key that its DEL would hit.
    const keyState = found && command.name !== 'eval' && isPartOf(key, found.key) ? null : found;
    const { interleaving } = this.plan;
    if (
      keyState ||
      interleaving?.at !== command.number ||
      !['alreadyHeld', 'heldBriefly', 'heldWithoutTtl'].includes(interleaving.when)
    )
      return keyState;
    const { stores, isAlike } = interleaving;
    const other = stores ? competitorValue(stores, key) : competitorToken(value, key);
    const competing = this.put(command, key, isAlike ? (stores ?? value) : other, 'B');
    competing.expires = interleaving.when !== 'heldWithoutTtl';
    if (interleaving.when === 'heldBriefly') this.remove(competing);
    return competing;
  }

  put(command: Command, key: Value, value: Value, holder = command.activation.request): KeyState {
    const keyState: KeyState = {
      key,
      symbolicKey: symbolicKeyOf(key),
      pattern: patternOf(key),
      value,
      token: value,
      holder,
      acquire: command,
      expiry: null,
      expires: holder !== command.activation.request,
      ttl: null,
      renews: false,
      lossChecked: false,
      onLost: null,
    };
    this.keyStates.push(keyState);
    if (holder === command.activation.request)
      (holder === 'A' ? this.acquired : this.acquiredByB).push(keyState);
    return keyState;
  }

  /** The first time to live counts; later ones renew it. */
  expire(keyState: KeyState, command: Command, ttl: Ttl | null): void {
    keyState.expires = true;
    if (keyState.expiry) return;
    keyState.expiry = command;
    keyState.ttl = ttl;
  }

  remove(keyState: KeyState): void {
    const index = this.keyStates.indexOf(keyState);
    if (index < 0) return;
    this.keyStates.splice(index, 1);
    if (keyState.holder === 'A') this.released.push(keyState);
  }

  /** Finds a key that A has released. */
  releasedAt(key: Value): KeyState | null {
    const symbolicKey = symbolicKeyOf(key);
    return this.released.find((keyState) => keyState.symbolicKey === symbolicKey) ?? null;
  }

  recordEffect(
    command: Command,
    kind: EffectKind,
    key: Value,
    keyState: KeyState | null,
    range: Effect['range'],
    ttl: Ttl | null = null,
  ): void {
    if (CHANGES.has(kind)) this.touch(key);
    command.effects.push({ kind, key, keyState, holder: keyState?.holder ?? null, range, ttl });
  }

  /** Marks a key as changed, for WATCH. */
  touch(key: Value): void {
    this.changed.add(symbolicKeyOf(key));
  }

  watch(key: Value): void {
    const symbolicKey = this.find(key)?.symbolicKey ?? symbolicKeyOf(key);
    this.changed.delete(symbolicKey);
    this.watched.add(symbolicKey);
  }

  unwatch(): void {
    this.watched.clear();
  }

  /**
   * Begins a transaction. It is atomic, so an interleaving inside it happens before it.
   * @returns false if a watched key has changed
   */
  startTransaction(length: number): boolean {
    const first = this.commands.length;
    this.transaction = [first, first + length];
    this.interleave(first, first + length);
    const isFree = this.watched.isDisjointFrom(this.changed);
    this.unwatch();
    return isFree;
  }
}
