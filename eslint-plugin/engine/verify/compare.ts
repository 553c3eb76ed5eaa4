/**
 * The verifier's law: under each fault, the fixed program has the same keys, state, errors and calls as the old one, except that it
 * spares the other request's lock. Only the lock's own commands are left out of the comparison.
 */
import { callStack, commonCall } from '../explore/call-stack.ts';
import { execute } from '../explore/execute.ts';
import type { Plan } from '../explore/plan.ts';
import { readBeforeAcquire, stepIndexOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { Activation } from '../interpreter/scope.ts';
import { hasFresh, leavesOf } from '../interpreter/values.ts';
import { idOfVariables } from '../lock/stored-value.ts';
import { isPartOfAcquire } from '../lock/uses.ts';
import { patternOf, symbolicKeyOf } from '../models/redis/keys.ts';
import {
  causes,
  causesOnB,
  keysWith,
  type Command,
  type KeyState,
  type Ttl,
} from '../models/redis/server.ts';
import { childrenOf, type Node } from '../syntax.ts';
import { isInHandler, listOutcome, type Handler } from './handlers.ts';

/** The fault under which two runs are compared. */
export type Situation = 'busy' | 'downAtAcquire' | 'downLater' | 'usual';

/** How the first outside effect that differs has changed. */
export type EffectChange = 'log' | 'newError' | 'noError' | 'otherError' | 'result' | 'work';

export interface Difference {
  /**
   * A situation and a change: other results, calls or errors. `lockState`: other keys or TTLs at some step. `keepsOwnKey`: after a fault,
   * the request leaves a key with its own value, which it used to release. `refusesOwner`: it no longer gets in where the key has that value.
   */
  readonly kind: `${Situation}:${EffectChange}` | 'keepsOwnKey' | 'lockState' | 'refusesOwner';
  /** The first step that differs, in either version of the program. */
  readonly site: Node | null;
}

type Fault = Partial<Plan> | null;

/** One outside effect, with the keys that the request holds at that moment and their TTLs. */
interface Step {
  readonly effect: string;
  readonly site: Node;
  readonly held: ReadonlyMap<string, string | null>;
  /** True for a log line that the fix adds. */
  readonly isNewLog?: boolean;
}

export class PathComparison {
  private readonly isChanged: (node: Node) => boolean;
  private readonly patterns: ReadonlySet<string>;
  /** The keys that the old code deletes while another of its requests holds them. The fix is meant to differ there. */
  private readonly stolenKeys: readonly string[];
  private readonly before: Trace;
  private readonly after: Trace;
  private readonly handler: Handler | null;

  /** @param handler the only request to look at; null compares the whole run */
  constructor(before: Trace, after: Trace, handler: Handler | null, isChanged: (node: Node) => boolean) {
    this.handler = handler;
    this.before = before;
    this.after = after;
    this.isChanged = isChanged;
    this.stolenKeys = listStolenKeys(before.commands);
    const keys = [before, after].flatMap(({ commands }) =>
      commands.flatMap((command) =>
        command.effects.filter(
          ({ kind }) => kind === 'acquire' || this.isRewritten(command.site) || this.isRedirected(command),
        ),
      ),
    );
    this.patterns = new Set(keys.map(({ key }) => patternOf(key)));
  }

  findDifference(): Difference | null {
    const { before, after } = this;
    if (this.refusesOwner()) return { kind: 'refusesOwner', site: null };
    const alone = this.observe(after, null);
    const difference = compareSteps(this.observe(before, null), alone);
    if (difference) return difference;
    const faults = this.listFaults(after);
    for (const [index, fault] of this.listFaults(before).entries()) {
      // A check followed by a plain SET has no acquire to refuse.
      if (!fault && index < FIRST_FAULT_AFTER_WORK) continue;
      const [was, is] = [this.observe(before, fault), this.observe(after, faults[index] ?? null)];
      if (haveSameEffects(was, is) || this.tookRenewalForOwnership(fault, was)) continue;
      const withoutNewLogs = is.filter(({ isNewLog }) => !isNewLog);
      const onlyWarns = haveSameEffects(was, withoutNewLogs);
      if (onlyWarns && (this.worksWithoutLock(fault, was, alone) || this.endedLostTerm(fault))) continue;
      // After a loop that was cut short, the result may be the reply of a release that rightly deletes nothing.
      const differsInResult = haveSameEffects(withoutResult(was), withoutResult(withoutNewLogs));
      if (differsInResult && doesUsualWork(was, alone) && this.retriesAcquire(fault)) continue;
      const isSpared =
        index >= FIRST_FAULT_AFTER_WORK
          ? isSparedRequest(was, is, alone)
          : this.skipsNeedlessRelease(was, is, fault);
      if (!isSpared) return findOtherEffect(FAULTS_BEFORE_WORK[index] ?? 'downLater', was, is);
    }
    const ofOwnKey = this.findKeptKey();
    if (ofOwnKey) return ofOwnKey;
    const [first, second] = [before, after].map(runThreeRequests);
    // The later requests may take other branches in the two programs, and so write other data.
    const countLocks = ({ server }: Trace): number =>
      server.keyStates.filter(({ holder, pattern }) => holder === 'A' && this.patterns.has(pattern)).length;
    return first && second && countLocks(first) !== countLocks(second)
      ? { kind: 'lockState', site: null }
      : null;
  }

  /** The first lock of the request that is compared. */
  private findLock(trace: Trace): KeyState | undefined {
    const commands = this.listCommands(trace);
    return trace.server.acquired.find(({ acquire }) => commands.includes(acquire));
  }

  /** The key holds the request's own value already, as when a job is delivered again. A value that is new each time cannot be there. */
  private findOwnValue(trace: Trace): Fault {
    const [old, keyState] = [this.findLock(this.before), this.findLock(trace)];
    if (
      !old ||
      !keyState ||
      leavesOf(old.value).some((part) => part.kind === 'fresh' && part.created === 'perRequest')
    )
      return null;
    const at = (readBeforeAcquire(trace, keyState) ?? keyState.acquire).number;
    return { interleaving: { at, when: 'alreadyHeld', stores: old.value, isAlike: true } };
  }

  /** Redis stores the SET, but its reply is lost, so the client reports a failure. */
  private findLostReply(trace: Trace): Fault {
    const keyState = this.findLock(trace);
    if (!keyState || trace.plan.preheld) return null;
    const { number: at } = keyState.acquire;
    return { outage: [at, at + 1], preheld: { at, key: keyState.key } };
  }

  /** True if the old code works as usual where the key has its own value, and the fixed code does not. */
  private refusesOwner(): boolean {
    const isServed = (trace: Trace): boolean => {
      const fault = this.findOwnValue(trace);
      const [usual, again] = [null, fault].map((one) =>
        this.observe(trace, one).filter(({ effect }) => !effect.startsWith('log ')),
      );
      return !!fault && !!usual && !!again && haveSameEffects(usual, again);
    };
    return !!this.findOwnValue(this.after) && isServed(this.before) && !isServed(this.after);
  }

  /** Under these two faults the key is the request's own, although no acquire has succeeded. So there is no other lock to spare. */
  private findKeptKey(): Difference | null {
    const { before, after } = this;
    const keepsValue = this.findLock(before)?.value.id === this.findLock(after)?.value.id;
    const play = (trace: Trace, fault: Fault): Trace | null => {
      const acquire = this.findLock(trace)?.acquire;
      // The later requests of a hold know the owner only as an unknown value.
      const steps = acquire && trace.plan.steps.slice(0, stepIndexOf(trace, acquire) + 1);
      return fault && steps ? withFault(trace, { ...fault, steps }) : null;
    };
    const faults = [
      (trace: Trace) => this.findLostReply(trace),
      (trace: Trace) => (keepsValue ? this.findOwnValue(trace) : null),
    ];
    for (const findFault of faults) {
      const was = play(before, findFault(before));
      const release = was && this.listCommands(was).find((command) => causes(command, 'delete'));
      const is = release && play(after, findFault(after));
      if (is && !is.stopped && is.server.keyStates.length > was.server.keyStates.length)
        return { kind: 'keepsOwnKey', site: release.callStack.findLast(this.isChanged) ?? release.site };
    }
    return null;
  }

  /**
   * True if a refused request does its work all the same, if a request renews a lock that it has lost already, or if the interpreter
   * has cut a waiting loop short. A warning is true then.
   */
  private worksWithoutLock(fault: Fault, refused: readonly Step[], alone: readonly Step[]): boolean {
    if (!fault?.interleaving) return false;
    return (
      doesUsualWork(refused, alone) ||
      this.retriesAcquire(fault) ||
      this.listCommands(this.after).some((command) => this.isChanged(command.site) && causes(command, 'miss'))
    );
  }

  /** True if the old code, once refused, renewed B's key and went on as its holder. The fix is meant to stop that request. */
  private tookRenewalForOwnership(fault: Fault, refused: readonly Step[]): boolean {
    if (!fault?.interleaving) return false;
    const [didRenew, renews] = [this.before, this.after].map((trace) => {
      const steps = trace.plan.steps.slice(0, fault.steps?.length);
      return this.listCommands(withFault(trace, { ...fault, steps })).some((one) => causesOnB(one, 'extend'));
    });
    const asHolder = { steps: fault.steps ?? this.before.plan.steps };
    return !!didRenew && !renews && haveSameEffects(refused, this.observe(this.before, asHolder));
  }

  /**
   * True if the old code deleted B's key in another call than the one that was refused, as a deposed leader's shutdown does beside its
   * election. That is the race itself, so a warning is true there too.
   */
  private endedLostTerm(fault: Fault): boolean {
    if (!fault?.interleaving) return false;
    const commands = this.listCommands(withFault(this.before, fault));
    const refusals = commands.filter((one) => causes(one, 'refused'));
    const deletes = commands.filter((one) => causesOnB(one, 'delete'));
    const isApart = (one: Command): boolean =>
      callStack(one).some(({ repeat }) => repeat !== undefined) &&
      !refusals.flatMap((refusal) => commonCall(refusal, one) ?? []).some(isInRequest);
    return refusals.length > 0 && deletes.length > 0 && deletes.every(isApart);
  }

  private retriesAcquire(fault: Fault): boolean {
    const refusals = this.listCommands(withFault(this.after, fault)).filter((one) => causes(one, 'refused'));
    return new Set(refusals.map(({ site }) => site)).size < refusals.length;
  }

  /**
   * True if the acquire fails, and the old code then fails again in a release of the lock that it never had. The request now has to end
   * as its error handler intended: as the old code does when only the acquire fails.
   */
  private skipsNeedlessRelease(was: readonly Step[], is: readonly Step[], fault: Fault): boolean {
    if (!fault?.outage || was.at(-1)?.effect !== OUTAGE_ERROR) return false;
    const [first] = fault.outage;
    const last = this.listCommands(withFault(this.before, fault)).at(-1);
    if (!last || last.number <= first || !last.callStack.some(this.isChanged)) return false;
    return haveSameEffects(this.observe(this.before, { ...fault, outage: [first, first + 1] }), is);
  }

  /** True inside a helper or wrapper whose call the fix adds or replaces. */
  private isCalledByFix({ site, caller }: Activation): boolean {
    if (!site || !caller) return false;
    return (site.type === 'CallExpression' && this.isChanged(site)) || this.isCalledByFix(caller);
  }

  private listCommands({ commands }: Trace): Command[] {
    return commands.filter(({ activation }) => isInHandler(activation, this.handler));
  }

  /** A command with a callback keeps its receiver, and only its method changes. */
  private isRewritten(site: Node): boolean {
    const callee = site.type === 'CallExpression' ? site.callee : null;
    return this.isChanged(site) || (callee?.type === 'MemberExpression' && this.isChanged(callee.property));
  }

  /** True for the script of a wrapper that the project has already, and that the fix calls in the place of another. */
  private isRedirected({ script, library, activation: { site } }: Command): boolean {
    return (script !== undefined || library !== null) && !!site && this.isRewritten(site);
  }

  private isOnLock({ site, args }: Command): boolean {
    return this.isChanged(site) || args.some((arg) => this.patterns.has(patternOf(arg)));
  }

  /** The lock is busy; Redis is down from the acquire, from the next command on the lock, or from the last one that the fix concerns. */
  private listFaults(trace: Trace): Fault[] {
    const own = this.listCommands(trace).filter((command) => this.isOnLock(command));
    const keyState = own.flatMap(({ effects }) => effects).find(({ kind }) => kind === 'acquire')?.keyState;
    const acquire = keyState?.acquire;
    // After a check, a plain SET takes the place of the acquire.
    const start = acquire ?? own.find((one) => causes(one, 'write'));
    // A fix may skip the holder's second release.
    const isRepeated = ({ number, effects }: Command): boolean =>
      effects.every(({ kind }) => kind === 'miss') &&
      own.some((one) => one.number < number && causes(one, 'delete'));
    const later = own.filter(
      (command) =>
        !isRepeated(command) &&
        command.number > (start?.number ?? -1) &&
        !command.effects.some((effect) => keyState && isPartOfAcquire({ command, effect }, keyState)),
    );
    // A request that could not acquire does not go on to release.
    const steps = trace.plan.steps.slice(0, acquire ? stepIndexOf(trace, acquire) + 1 : 0);
    const failFrom = (command: Command | undefined): Fault =>
      command ? { outage: [command.number, Infinity] } : null;
    return [
      acquire ? { steps, interleaving: { at: acquire.number, when: 'alreadyHeld' } } : null,
      acquire ? { steps, ...failFrom(acquire) } : null,
      failFrom(later[0]),
      failFrom(later.findLast(({ callStack }) => callStack.some(this.isChanged)) ?? later.at(-1)),
    ];
  }

  private observe(baseline: Trace, fault: Fault): Step[] {
    const trace = withFault(baseline, fault);
    const events = [...trace.events, ...listOutcome(trace, this.handler)];
    const own = this.listCommands(trace).filter((command) => this.isOnLock(command));
    const tokens = [...this.before.commands, ...this.after.commands].flatMap(({ effects }) =>
      effects.flatMap(({ kind, keyState }) =>
        kind === 'acquire' && keyState && hasFresh(keyState.value) ? keyState.value.id : [],
      ),
    );
    const sections = listSections(own);
    // Modules and getters are evaluated on first use, which a fix may move. That includes what a client's getter calls to connect.
    const hasRequests = own.some(({ activation }) => isInRequest(activation));
    const senders = new Set(own.flatMap(callStack));
    const isInitialisation = (activation: Activation): boolean =>
      (hasRequests && !isInRequest(activation)) ||
      isGetter(activation) ||
      callStack({ activation }).some((call) => isGetter(call) && !senders.has(call));
    return events.flatMap(({ kind, id, name, site, scope }, index): Step[] => {
      const isInReplacedCall = this.isCalledByFix(scope.activation);
      // The kinds of edit answer for the fix's own statements. New code may log a failure, but not while all goes well or the lock is busy.
      const isOfFix =
        kind === 'log'
          ? (this.isChanged(site) || isInReplacedCall) &&
            (!!fault?.outage || (!fault && own.some(isFruitless)))
          : (kind === 'write' || kind === 'call') && this.isChanged(site) && !isInReplacedCall;
      if (
        isOfFix ||
        !isInHandler(scope.activation, this.handler) ||
        (kind !== 'return' && kind !== 'throw' && isInitialisation(scope.activation)) ||
        (id.startsWith('lost@') && !fault?.interleaving) ||
        own.some(({ eventIndex }) => eventIndex === index)
      )
        return [];
      if (kind === 'log' && isInReplacedCall && !fault?.interleaving) return [];
      if (kind === 'log')
        return [{ effect: `log ${wordingOf(site)}`, site, held: new Map(), isNewLog: this.isChanged(site) }];
      // A copy of a wrapper does at other places what the original did. Any other new code in it is the fix's own.
      if (isInReplacedCall && (kind === 'call' || kind === 'write') && !id.startsWith('lost@')) {
        const hasIt = ({ events: olds }: Trace): boolean =>
          olds.some(
            (old) => old.kind === kind && old.name === name && this.isCalledByFix(old.scope.activation),
          );
        // The original may do it only when its command fails.
        const isOfOriginal =
          !this.isChanged(site) ||
          hasIt(this.before) ||
          (!!fault?.outage && hasIt(withFault(this.before, fault)));
        return isOfOriginal ? [{ effect: `${kind} ${name}`, site, held: new Map() }] : [];
      }
      const plain = id.replaceAll(REPLY, '$1');
      const effect = kind === 'call' ? plain : maskTokens(plain, tokens, kind === 'write');
      const held = heldAfter(own.filter(({ eventIndex }) => eventIndex < index));
      for (const key of [...this.stolenKeys, ...listKeysOfOthers(sections, callStack(scope))])
        held.delete(key);
      return [{ effect: `${kind} ${effect}`, site, held }];
    });
  }
}

/** The first entries of `listFaults`. */
const FAULTS_BEFORE_WORK: readonly Situation[] = ['busy', 'downAtAcquire'];
const FIRST_FAULT_AFTER_WORK = FAULTS_BEFORE_WORK.length;

const withFault = (trace: Trace, fault: Fault): Trace =>
  fault ? execute(trace.context, { ...trace.plan, ...fault }) : trace;

const listCalls = (steps: readonly Step[]): Step[] =>
  steps.filter(({ effect }) => effect.startsWith('call '));

const doesUsualWork = (refused: readonly Step[], alone: readonly Step[]): boolean =>
  listCalls(refused).length > 0 && haveSameEffects(listCalls(refused), listCalls(alone));

const withoutResult = (steps: readonly Step[]): Step[] =>
  steps.filter(({ effect }) => !effect.startsWith('return '));

/** A log is known by its fixed text and not by its place, because a fix may copy it into both branches of a test for the token. */
export function wordingOf(node: Node): string {
  if (node.type === 'TemplateElement') return node.value.raw;
  if (node.type === 'Literal') return typeof node.value === 'string' ? node.value : '';
  return childrenOf(node).map(wordingOf).join('');
}

/** A reply of Redis, such as `yes(1)`, equals the constant that a fix returns in its place. */
const REPLY = /\b(?:yes|no)\(([^()]*)\)/g;

/** @param isStored true for an object that stays in the process. It may lose the field that held the old token. */
function maskTokens(id: string, tokens: readonly string[], isStored: boolean): string {
  // A template of one part has parentheses, which the value in Redis has not.
  const masked = tokens
    .reduce((text, token) => text.replaceAll(token, '‹token›'), id)
    .replaceAll('(‹token›)', '‹token›');
  return isStored ? masked.replaceAll(/(?<=\{)[\w$]+:‹token›,?|,[\w$]+:‹token›/g, '') : masked;
}

const isInRequest = (activation: Activation): boolean =>
  callStack({ activation }).some(({ repeat, background }) => repeat !== undefined || background);

const isGetter = ({ fn }: Activation): boolean =>
  fn?.parent.type === 'MethodDefinition' && fn.parent.kind === 'get';

const isFruitless = ({ effects }: Command): boolean =>
  effects.every(({ kind }) => kind === 'read' || kind === 'miss');

/** A key, with the call in which it is acquired and released. */
interface LockingCall {
  readonly key: string;
  readonly acquire: Command;
  readonly call: Activation;
}

const listSections = (commands: readonly Command[]): LockingCall[] =>
  commands.flatMap((acquire) =>
    keysWith(acquire, 'acquire').flatMap((acquired) => {
      const key = symbolicKeyOf(acquired);
      const releases = (one: Command): boolean =>
        keysWith(one, 'delete', 'miss').some((other) => symbolicKeyOf(other) === key);
      const shared = commands.filter(releases).map((one) => commonCall(acquire, one));
      const call = callStack(acquire).find((one) => shared.includes(one));
      return call ? { key, acquire, call } : [];
    }),
  );

const listStolenKeys = (commands: readonly Command[]): string[] =>
  listSections(commands).flatMap(({ key, acquire, call }) =>
    commands.some(
      (release) =>
        release.effects.some(({ kind, keyState }) => kind === 'delete' && keyState?.acquire === acquire) &&
        callStack(release).some((other) => other !== call && other.fn === call.fn),
    )
      ? key
      : [],
  );

/** The keys of the sections that run beside the one around a step. How far those have got depends on the number of their awaits. */
function listKeysOfOthers(sections: readonly LockingCall[], calls: readonly Activation[]): string[] {
  const around = sections.filter(({ call }) => calls.includes(call));
  return sections
    .filter(({ call }) => around.some((own) => own.call.fn === call.fn))
    .filter(({ key }) => !around.some((own) => own.key === key))
    .map(({ key }) => key);
}

function heldAfter(commands: readonly Command[]): Map<string, string | null> {
  const held = new Map<string, string | null>();
  for (const { kind, keyState, ttl } of commands.flatMap(({ effects }) => effects)) {
    if (keyState && kind === 'delete') held.delete(keyState.symbolicKey);
    else if (keyState && (kind === 'acquire' || kind === 'write' || kind === 'extend'))
      held.set(keyState.symbolicKey, describeTtl(ttl));
  }
  return held;
}

/** Milliseconds where they are known, otherwise the inputs that they are computed from. */
function describeTtl(ttl: Ttl | null): string | null {
  if (ttl?.value.kind === 'constant') return String(Number(ttl.value.value) * (ttl.unit === 'EX' ? 1000 : 1));
  return ttl && idOfVariables(ttl.value);
}

function compareSteps(before: readonly Step[], after: readonly Step[]): Difference | null {
  if (!haveSameEffects(before, after)) {
    const difference = findOtherEffect('usual', before, after);
    return holdSame(before.at(-1), after.at(-1)) ? difference : { ...difference, kind: 'lockState' };
  }
  // A release that is not awaited ends sooner without its GET, and may then precede its caller's return.
  const mayDiffer = ({ effect }: Step, index: number): boolean =>
    effect.startsWith('return') && index < before.length - 1;
  const other = before.find((step, index) => !holdSame(step, after[index]) && !mayDiffer(step, index));
  return other ? { kind: 'lockState', site: other.site } : null;
}

function findOtherEffect(situation: Situation, before: readonly Step[], after: readonly Step[]): Difference {
  const first = before.findIndex(({ effect }, index) => effect !== after[index]?.effect);
  const index = first < 0 ? before.length : first;
  const [was, is] = [before[index], after[index]];
  return { kind: `${situation}:${nameEffectChange(was, is)}`, site: (was ?? is)?.site ?? null };
}

function nameEffectChange(...steps: [was: Step | undefined, is: Step | undefined]): EffectChange {
  const [was, is] = steps.map((step) => step?.effect.split(' ', 1)[0]);
  if (was === 'log' || is === 'log') return 'log';
  if (was === 'throw' && is === 'throw') return 'otherError';
  if (was === 'return' && is === 'return') return 'result';
  if (was === 'return' && is === 'throw') return 'newError';
  return was === 'throw' && is === 'return' ? 'noError' : 'work';
}

/** A TTL that one side does not show, or has not set yet, counts as equal. */
const holdSame = (before: Step | undefined, after: Step | undefined): boolean =>
  before?.held.size === after?.held.size &&
  [...(before?.held ?? [])].every(
    ([key, ttl]) => after?.held.has(key) && (ttl === null || (after.held.get(key) ?? ttl) === ttl),
  );

const haveSameEffects = (before: readonly Step[], after: readonly Step[]): boolean =>
  before.length === after.length && before.every(({ effect }, index) => effect === after[index]?.effect);

const OUTAGE_ERROR = 'throw throws ‹unreachable›';

/** A request that failed only because its release found no server may now complete: the lock expires by itself. */
const isSparedRequest = (before: readonly Step[], after: readonly Step[], alone: readonly Step[]): boolean =>
  before.at(-1)?.effect === OUTAGE_ERROR &&
  haveSameEffects(before.slice(0, -1), after.slice(0, before.length - 1)) &&
  haveSameEffects(after, alone);

/** State that one request leaves in the process must not keep the next ones from releasing. */
function runThreeRequests({ context, plan }: Trace): Trace | null {
  if (plan.steps.length !== 1 || plan.preheld) return null;
  const trace = execute(context, { ...plan, steps: [...plan.steps, ...plan.steps, ...plan.steps] });
  return trace.stopped === null ? trace : null;
}

export const countHeld = ({ server }: Trace): number =>
  server.keyStates.filter(({ holder }) => holder === 'A').length;
