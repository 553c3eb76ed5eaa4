/**
 * The made-up Redis: who holds which key, and what each command did to whom. A second request, B, takes keys at the moment that
 * the plan names.
 */
import type { Activation } from '../../interpreter/scope.js';
import { unknown, type Request, type Value } from '../../interpreter/values.js';
import type { Node } from '../../syntax.js';
import { fits, isPartOf, patternOf, recipeOf } from './keys.js';
import { storedByRival, valueOfRival } from './rival.js';

/** When B takes the lock. */
export interface Rival {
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
  readonly when: 'first' | 'briefly' | 'dead' | 'then' | 'next' | 'told';
  /** What A stores, where the command only looks: B has run the same code. */
  readonly stores?: Value;
}

/** A time to live, as it was given: `EX` in seconds, `PX` in milliseconds. */
export interface Ttl {
  readonly unit: string;
  readonly value: Value;
}

/** One key, held. */
export interface Hold {
  readonly key: Value;
  readonly recipe: string;
  readonly pattern: string;
  value: Value;
  holder: Request;
  /** The command that took it. */
  readonly taken: Command;
  /** What first gave it a time to live: the same command, a later one, or none. */
  expiry: Command | null;
  /** Does it have a time to live now? A plain SET takes it away. */
  runsOut: boolean;
  /** How long that was; null where it can't be seen. */
  ttl: Ttl | null;
  /** Does a lock library renew it by itself? */
  renews: boolean;
  /** Did somebody ask the library whether it is still held? */
  asked: boolean;
  /** Called when B takes it. */
  whenLost: (() => void) | null;
}

export type Deed =
  /** A new key, only because it was missing. */
  | 'takes'
  /** The first step of a counter. */
  | 'counts'
  /** The key was held. */
  | 'is refused'
  /** A key is written, whether or not it was there. */
  | 'writes'
  | 'reads'
  | 'deletes'
  | 'extends'
  /** Nothing was there, or a comparison failed. */
  | 'misses'
  /** The installed version of a library has no such method. */
  | 'fails'
  /** A library has replaced the object that stands for the lock, and refuses to extend it by the old one. */
  | 'is outdated';

/** What a command did to a key. */
export interface Effect {
  readonly deed: Deed;
  readonly key: Value;
  readonly hold: Hold | null;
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
  readonly args: readonly Value[];
  readonly effects: Effect[];
  /** How much others had seen before. */
  readonly seen: number;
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
export interface Ours {
  readonly at: number;
  readonly key: Value;
}

export interface ServerPlan {
  readonly rival: Rival | null;
  readonly ours: Ours | null;
  /** The numbers of the first command that finds no server, and of the first one after it that does; null where all of them do. */
  readonly down: readonly [number, number] | null;
}

const CHANGES: ReadonlySet<Deed> = new Set(['takes', 'counts', 'writes', 'deletes', 'extends']);

/** The list that a key is an item of, else the key itself. */
const listOf = (key: Value): Value =>
  (key.kind === 'unknown' && /\[\d+\]›$/.test(key.id) ? key.from[0] : null) ?? key;

/** The same for all keys that are made of the items of one list. */
const familyOf = (key: Value): string => recipeOf(key).replaceAll(/\[\d+\](?=›)/g, '[]');

export class Server {
  readonly commands: Command[] = [];
  readonly holds: Hold[] = [];
  /** All that A took, in order, also what it no longer holds. */
  readonly taken: Hold[] = [];
  /** What A has given back. */
  private readonly returned: Hold[] = [];
  /** Keys under a WATCH, and those that were changed since, by their recipes. */
  private readonly watched = new Set<string>();
  private readonly changed = new Set<string>();
  private struck = false;
  /** The numbers of the first command of the last transaction, and of the first one after it. */
  private transaction: readonly [number, number] = [0, 0];
  /** What was held when the running step began. */
  private before: readonly Hold[] = [];
  /** What A held from the start, by the ids of its keys. */
  private readonly borrowed = new Map<string, Hold>();

  private readonly plan: ServerPlan;

  constructor(plan: ServerPlan) {
    this.plan = plan;
  }

  /** To be called before a command does anything: this is when B strikes. */
  begin(command: Omit<Command, 'number' | 'effects' | 'reply' | 'transaction'>): Command {
    const number = this.commands.length;
    const [first, next] = this.transaction;
    const transaction = number < next ? first : null;
    const begun: Command = { number, transaction, effects: [], reply: null, ...command };
    this.commands.push(begun);
    const { ours } = this.plan;
    if (ours?.at === begun.number) this.borrow(ours.key, begun);
    this.letRivalIn(number, number + 1);
    return begun;
  }

  /** B strikes if it is to do so at one of these commands: from `first`, and before `next`. */
  private letRivalIn(first: number, next: number): void {
    const { rival } = this.plan;
    if (!rival || rival.at < first || rival.at >= next) return;
    if (rival.when === 'then') this.strike();
    if (rival.when === 'next') for (const hold of this.returned.splice(0)) this.takeNext(hold);
  }

  /** Is there nobody to answer this command? */
  isDown({ number }: Command): boolean {
    const [first, next] = this.plan.down ?? [0, 0];
    return number >= first && number < next;
  }

  private strike(): void {
    if (!this.struck) for (const hold of this.holds) if (hold.holder === 'A') this.handOver(hold);
    this.struck = true;
  }

  private takeNext(hold: Hold): void {
    this.holds.push(hold);
    this.handOver(hold);
  }

  private handOver(hold: Hold): void {
    hold.holder = 'B';
    hold.runsOut = true;
    hold.value = valueOfRival(hold.value, hold.key);
    this.changed.add(hold.recipe);
    hold.whenLost?.();
  }

  private borrow(key: Value, first: Command): Hold {
    const token = unknown('token of the caller', 'state', { name: 'token' });
    const taken: Command = { ...first, number: -1, effects: [] };
    const hold = this.put(taken, key, token);
    this.expire(hold, taken, null);
    this.borrowed.set(key.id, hold);
    if (this.struck) this.handOver(hold);
    return hold;
  }

  /** Whoever holds one of `keys` holds them all. */
  private besideBorrowed(key: Value): Hold | null {
    const { ours } = this.plan;
    const first = ours && this.commands[ours.at];
    if (!first || this.borrowed.has(key.id)) return null;
    const list = listOf(key);
    const whole = this.borrowed.get(list.id);
    if (whole) return this.holds.includes(whole) ? whole : null;
    return key.id !== ours.key.id && familyOf(key) === familyOf(ours.key) ? this.borrow(key, first) : null;
  }

  find(key: Value): Hold | null {
    const recipe = recipeOf(key);
    const exact = this.holds.find((hold) => hold.recipe === recipe);
    const others = this.before.filter((hold) => this.holds.includes(hold));
    if (exact || others.length === 0) return exact ?? this.besideBorrowed(key);
    const pattern = patternOf(key);
    return (
      others.find((hold) => hold.pattern === pattern) ??
      others.find((hold) => fits(hold.pattern, pattern)) ??
      null
    );
  }

  /** Another function begins: it may call the same keys by other names. */
  nextStep(): void {
    this.before = [...this.holds];
  }

  /** What a command sees in a key. */
  seenBy({ site }: Command, { value, key, holder }: Hold): Value {
    const { rival } = this.plan;
    const told = rival?.when === 'told' && holder === 'A' && this.commands[rival.at]?.site === site;
    return told ? valueOfRival(value, key) : value;
  }

  /** Is the key free for this command? B may have been first. */
  isHeld(command: Command, key: Value, value: Value): Hold | null {
    const found = this.find(key);
    // `SET question:7` writes an answer beside `question:7:lock`.
    const hold = found && isPartOf(key, found.key) ? null : found;
    const { rival } = this.plan;
    const isDead = rival?.when === 'dead';
    if (hold || rival?.at !== command.number || !['first', 'briefly', 'dead'].includes(rival.when))
      return hold;
    const theirs = this.put(
      command,
      key,
      rival.stores ? storedByRival(rival.stores, key) : valueOfRival(value, key),
      'B',
    );
    theirs.runsOut = !isDead;
    if (rival.when === 'briefly') this.remove(theirs);
    return theirs;
  }

  put(command: Command, key: Value, value: Value, holder: Request = 'A'): Hold {
    const hold: Hold = {
      key,
      recipe: recipeOf(key),
      pattern: patternOf(key),
      value,
      holder,
      taken: command,
      expiry: null,
      runsOut: holder === 'B',
      ttl: null,
      renews: false,
      asked: false,
      whenLost: null,
    };
    this.holds.push(hold);
    if (holder === 'A') this.taken.push(hold);
    return hold;
  }

  /** The first time to live counts; later ones renew it. */
  expire(hold: Hold, command: Command, ttl: Ttl | null): void {
    hold.runsOut = true;
    if (hold.expiry) return;
    hold.expiry = command;
    hold.ttl = ttl;
  }

  remove(hold: Hold): void {
    const index = this.holds.indexOf(hold);
    if (index < 0) return;
    this.holds.splice(index, 1);
    if (hold.holder === 'A') this.returned.push(hold);
  }

  /** The lock that A held under this key, and has given back. */
  returnedAt(key: Value): Hold | null {
    const recipe = recipeOf(key);
    return this.returned.find((hold) => hold.recipe === recipe) ?? null;
  }

  note(command: Command, deed: Deed, key: Value, hold: Hold | null, range: Effect['range']): void {
    if (CHANGES.has(deed)) this.touch(key);
    command.effects.push({ deed, key, hold, holder: hold?.holder ?? null, range });
  }

  /** The key holds something else now. */
  touch(key: Value): void {
    this.changed.add(recipeOf(key));
  }

  watch(key: Value): void {
    const recipe = this.find(key)?.recipe ?? recipeOf(key);
    this.changed.delete(recipe);
    this.watched.add(recipe);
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
    this.letRivalIn(first, first + length);
    const isFree = ![...this.watched].some((recipe) => this.changed.has(recipe));
    this.unwatch();
    return isFree;
  }
}
