/**
 * The made-up Redis: who holds which key, and what each command did to whom. A second request, B, takes keys at the moment that
 * the plan names.
 */
import type { Activation } from '../../interpreter/scope.js';
import { unknown, type Request, type Value } from '../../interpreter/values.js';
import type { CommandKind } from '../../knowledge/commands.js';
import type { ScriptError } from '../../lua/interpreter/errors.js';
import type { Node } from '../../syntax.js';
import { competitorToken, competitorValue } from './competitor.js';
import { isPartOf, mayAlias, patternOf, symbolicKeyOf } from './keys.js';

/** When B takes the lock. */
export interface Interleaving {
  /** The number of the command of A that it is about. */
  readonly at: number;
  /**
   * - `first`: B already has the key that A wants.
   * - `briefly`: so it does, and gives it back right after this command.
   * - `dead`: so it does, but died before it gave the key a time to live.
   * - `then`: just before this command, all that A held ran out and B took it.
   * - `next`: just before this command, B took what A had given back.
   * - `told`: nobody takes it, but this command is answered as if B had, each time it is sent.
   */
  readonly when:
    | 'alreadyHeld'
    | 'heldBriefly'
    | 'heldWithoutTtl'
    | 'expiredAndTaken'
    | 'takenAfterRelease'
    | 'reportedLost';
  /** What A stores, where the command only looks: B has run the same code. */
  readonly stores?: Value;
}

/** A time to live, as it was given: `EX` in seconds, `PX` in milliseconds. */
export interface Ttl {
  readonly unit: string;
  readonly value: Value;
}

/** One key, held. */
export interface KeyState {
  readonly key: Value;
  readonly symbolicKey: string;
  readonly pattern: string;
  value: Value;
  holder: Request;
  /** The command that took it. */
  readonly acquire: Command;
  /** What first gave it a time to live: the same command, a later one, or none. */
  expiry: Command | null;
  /** Does it have a time to live now? A plain SET takes it away. */
  expires: boolean;
  /** How long that was; null where it can't be seen. */
  ttl: Ttl | null;
  /** Does a lock library renew it by itself? */
  renews: boolean;
  /** Did somebody ask the library whether it is still held? */
  lossChecked: boolean;
  /** Called when B takes it. */
  onLost: (() => void) | null;
}

export type EffectKind =
  /** A new key, only because it was missing. */
  | 'acquire'
  /** The first step of a counter. */
  | 'increment'
  /** The key was held. */
  | 'refused'
  /** A key is written, whether or not it was there. */
  | 'write'
  | 'read'
  | 'delete'
  | 'extend'
  /** Nothing was there, or a comparison failed. */
  | 'miss'
  /** The installed version of a library has no such method. */
  | 'missingMethod'
  /** A library has replaced the object that stands for the lock, and refuses to extend it by the old one. */
  | 'staleHandle';

/** What a command did to a key. */
export interface Effect {
  readonly kind: EffectKind;
  /** The TTL that this command set. */
  readonly ttl: Ttl | null;
  /** For a miss, what the command would have done to a key that it found. */
  attempted?: CommandKind | undefined;
  readonly key: Value;
  readonly keyState: KeyState | null;
  /** Whose key it was before. */
  readonly holder: Request | null;
  /** The place within a script. */
  readonly range: readonly [number, number] | null;
}

export interface Command {
  /** Commands of one run are numbered; two runs that came the same way number them alike. */
  readonly number: number;
  /** In lower case: `set`, `eval` … */
  readonly name: string;
  readonly site: Node;
  readonly activation: Activation;
  /** The call that sends the command, then the calls that led to it. */
  readonly callStack: readonly Node[];
  /** The arguments as the server receives them. */
  readonly args: readonly Value[];
  /** The arguments as the program passed them at `site`. */
  readonly written: readonly Value[];
  readonly effects: Effect[];
  /** The mistakes that its script made on this path. An unknown list of arguments counts as one argument. */
  readonly scriptErrors: ScriptError[];
  /** How much others had seen before. */
  readonly eventIndex: number;
  /** Was it sent by a lock library, which compares tokens by itself? */
  readonly library: string | null;
  /** The package that the client comes from; null where that can't be seen. */
  readonly client: string | null;
  /** Is it never sent, since whoever waits for it has given up before? It still shows what was meant. */
  readonly isAborted: boolean;
  /** The number of the first command of the transaction around it; null for one by itself. */
  readonly transaction: number | null;
  reply: Value | null;
}

/** A key that A already held when it sent a command: somebody else took it. */
export interface PreheldKey {
  readonly at: number;
  readonly key: Value;
}

export interface ServerFaults {
  readonly interleaving: Interleaving | null;
  readonly preheld: PreheldKey | null;
  /** The numbers of the first command that finds no server, and of the first one after it that does; null where all of them do. */
  readonly outage: readonly [number, number] | null;
}

const CHANGES: ReadonlySet<EffectKind> = new Set(['acquire', 'increment', 'write', 'delete', 'extend']);

/** The list that a key is an item of, else the key itself. */
const listOf = (key: Value): Value =>
  (key.kind === 'unknown' && /\[\d+\]›$/.test(key.id) ? key.from[0] : null) ?? key;

/** The same for all keys that are made of the items of one list. */
const familyOf = (key: Value): string => symbolicKeyOf(key).replaceAll(/\[\d+\](?=›)/g, '[]');

export class Server {
  readonly commands: Command[] = [];
  readonly keyStates: KeyState[] = [];
  /** All that A took, in order, also what it no longer holds. */
  readonly acquired: KeyState[] = [];
  /** What A has given back. */
  private readonly released: KeyState[] = [];
  /** Keys under a WATCH, and those that were changed since, by their recipes. */
  private readonly watched = new Set<string>();
  private readonly changed = new Set<string>();
  private hasExpired = false;
  /** The numbers of the first command of the last transaction, and of the first one after it. */
  private transaction: readonly [number, number] = [0, 0];
  /** What was held when the running step began. */
  private before: readonly KeyState[] = [];
  /** What A held from the start, by the ids of its keys. */
  private readonly preheldKeys = new Map<string, KeyState>();

  private readonly plan: ServerFaults;

  constructor(plan: ServerFaults) {
    this.plan = plan;
  }

  /** To be called before a command does anything: this is when B strikes. */
  begin(command: Omit<Command, 'number' | 'effects' | 'scriptErrors' | 'reply' | 'transaction'>): Command {
    const number = this.commands.length;
    const [first, next] = this.transaction;
    const transaction = number < next ? first : null;
    const begun: Command = { number, transaction, effects: [], scriptErrors: [], reply: null, ...command };
    this.commands.push(begun);
    const { preheld } = this.plan;
    if (preheld?.at === begun.number) this.prehold(preheld.key, begun);
    this.interleave(number, number + 1);
    return begun;
  }

  /** B strikes if it is to do so at one of these commands: from `first`, and before `next`. */
  private interleave(first: number, next: number): void {
    const { interleaving } = this.plan;
    if (!interleaving || interleaving.at < first || interleaving.at >= next) return;
    if (interleaving.when === 'expiredAndTaken') this.expireAll();
    if (interleaving.when === 'takenAfterRelease')
      for (const keyState of this.released.splice(0)) this.takeNext(keyState);
  }

  /** Is there nobody to answer this command? */
  isDown({ number }: Command): boolean {
    const [first, next] = this.plan.outage ?? [0, 0];
    return number >= first && number < next;
  }

  private expireAll(): void {
    if (!this.hasExpired)
      for (const keyState of this.keyStates) if (keyState.holder === 'A') this.handOver(keyState);
    this.hasExpired = true;
  }

  private takeNext(keyState: KeyState): void {
    this.keyStates.push(keyState);
    this.handOver(keyState);
  }

  private handOver(keyState: KeyState): void {
    keyState.holder = 'B';
    keyState.expires = true;
    keyState.value = competitorToken(keyState.value, keyState.key);
    this.changed.add(keyState.symbolicKey);
    keyState.onLost?.();
  }

  private prehold(key: Value, first: Command): KeyState {
    const token = unknown('token of the caller', 'state', { name: 'token' });
    const acquire: Command = { ...first, number: -1, effects: [] };
    const keyState = this.put(acquire, key, token);
    this.expire(keyState, acquire, null);
    this.preheldKeys.set(key.id, keyState);
    if (this.hasExpired) this.handOver(keyState);
    return keyState;
  }

  /** Whoever holds one of `keys` holds them all. */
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
    return (
      others.find((keyState) => keyState.pattern === pattern) ??
      others.find((keyState) => mayAlias(keyState.pattern, pattern)) ??
      null
    );
  }

  /** Another function begins: it may call the same keys by other names. */
  nextStep(): void {
    this.before = [...this.keyStates];
  }

  /** What a command sees in a key. */
  valueSeenBy({ site }: Command, { value, key, holder }: KeyState): Value {
    const { interleaving } = this.plan;
    const told =
      interleaving?.when === 'reportedLost' &&
      holder === 'A' &&
      this.commands[interleaving.at]?.site === site;
    return told ? competitorToken(value, key) : value;
  }

  /** Is the key free for this command? B may have been first. */
  findContended(command: Command, key: Value, value: Value): KeyState | null {
    const found = this.find(key);
    // `SET question:7` writes an answer beside `question:7:lock`.
    const keyState = found && isPartOf(key, found.key) ? null : found;
    const { interleaving } = this.plan;
    const isDead = interleaving?.when === 'heldWithoutTtl';
    if (
      keyState ||
      interleaving?.at !== command.number ||
      !['alreadyHeld', 'heldBriefly', 'heldWithoutTtl'].includes(interleaving.when)
    )
      return keyState;
    const theirs = this.put(
      command,
      key,
      interleaving.stores ? competitorValue(interleaving.stores, key) : competitorToken(value, key),
      'B',
    );
    theirs.expires = !isDead;
    if (interleaving.when === 'heldBriefly') this.remove(theirs);
    return theirs;
  }

  put(command: Command, key: Value, value: Value, holder: Request = 'A'): KeyState {
    const keyState: KeyState = {
      key,
      symbolicKey: symbolicKeyOf(key),
      pattern: patternOf(key),
      value,
      holder,
      acquire: command,
      expiry: null,
      expires: holder === 'B',
      ttl: null,
      renews: false,
      lossChecked: false,
      onLost: null,
    };
    this.keyStates.push(keyState);
    if (holder === 'A') this.acquired.push(keyState);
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

  /** The lock that A held under this key, and has given back. */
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

  /** The key holds something else now. */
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
   * Begins a transaction of so many commands. Nobody comes between them, so B strikes before.
   *
   * @returns false where a watched key was changed, so that none of them runs
   */
  startTransaction(length: number): boolean {
    const first = this.commands.length;
    this.transaction = [first, first + length];
    this.interleave(first, first + length);
    const isFree = ![...this.watched].some((symbolicKey) => this.changed.has(symbolicKey));
    this.unwatch();
    return isFree;
  }
}
