/**
 * "The reply is ignored" is a guess if the reply reaches unread code that may throw, or whose result decides a branch. A reply can get
 * there as a negation, a missing token or a status, so it is not traced as a value. The run with the fault is compared with the run
 * without it, and a call whose inputs differ has been informed of the reply.
 */
import { callStack, listSites, type Located } from '../../explore/call-stack.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { isParameter, restsOn, somePart, type Guess, type Value } from '../../interpreter/values.ts';
import { isLogMethod, returnsNormally } from '../../knowledge/logging.ts';
import { isSameKey } from '../../lock/key.ts';
import { isDetached, isDiscarded } from '../../lock/promise-use.ts';
import { triesToRelease } from '../../lock/uses.ts';
import { dependsOnInput, isSpecificPattern } from '../../models/redis/keys.ts';
import { ancestorsOf, contains, lastName, type Node } from '../../syntax.ts';
import { isWaitedFor, listIdleFunctions } from './handed-functions.ts';
import { findRememberedReply } from './receivers.ts';
import { listBranchesOn, listExclusive, listInformed, type Runs } from './runs.ts';

export function findUnreadGuard(runs: Runs): Located | undefined {
  const { usual, faulted, offence, refusal, lock } = runs;
  const followsReply = ({ eventIndex }: Guess): boolean => eventIndex > refusal;
  const informed = listInformed(faulted, usual).filter(followsReply);
  const exclusive = listExclusive(faulted, usual).filter((one) => one.kind !== 'relay' && followsReply(one));
  const decides = (guess: Guess): boolean =>
    listBranchesOn(guess, faulted).some(
      ({ site, eventIndex }) =>
        eventIndex <= offence &&
        (informed.includes(guess) || usual.run.branches.some((other) => other.site === site)),
    );
  const mayStop = (guess: Guess): boolean =>
    (guess.eventIndex <= offence || ordersCallbacks(guess, faulted)) &&
    (informed.includes(guess)
      ? mayThrow(guess, runs) || onlyValidates(guess, faulted) || isPassedOn(guess, faulted)
      : mayThrow(guess, runs) && standsForThrow(guess, faulted)) &&
    wouldSkipOffence(guess, runs);
  const guard =
    [...informed, ...exclusive].find(
      (guess) => decides(guess) || mayStop(guess) || tellsWrapper(guess, runs),
    ) ??
    findRememberedReply(faulted, usual, ({ eventIndex }) => refusal < eventIndex && eventIndex <= offence) ??
    usual.run.guesses.find((guess) => startsAcquireAndWork(guess, runs) || makesCallback(guess, runs));
  if (guard) return guard;
  const getsPendingReply = ({ kind, inputs }: Guess): boolean =>
    kind === 'relay' || inputs.some((input) => input.kind === 'promise');
  const pending = informed.find(getsPendingReply);
  if (!pending) return undefined;
  // The run calls all callbacks at once, whereas `from(acquire()).pipe(switchMap(work))` waits for the reply.
  const callbacks = faulted.run.guesses
    .filter(({ eventIndex }) => eventIndex > lock.keyState.acquire.eventIndex)
    .flatMap(({ inputs }) => inputs);
  const isInCallback = [faulted, ...lock.traces].some(({ run }) =>
    run.branches.some(
      ({ site, condition }) =>
        site &&
        callbacks.some((fn) => fn.kind === 'function' && contains(fn.node, site)) &&
        dependsOnInput(condition),
    ),
  );
  return isInCallback ? pending : undefined;
}

/** The run calls both methods of `createGate({ acquire() { … }, release() { … } })` at once, but unread code may wait for the first one's reply. */
const ordersCallbacks = ({ kind, site }: Guess, { run }: Trace): boolean =>
  kind === 'relay' && run.guesses.some((call) => call.site === site && !!call.called?.[1]);

/** True for the unread `bracket(() => acquire(id), () => work(id))`, which may start the work only after a success. */
function startsAcquireAndWork({ kind, inputs, site }: Guess, { lock }: Runs): boolean {
  const [first, second] = inputs
    .filter((input) => input.kind === 'function')
    .filter(({ node }) => contains(site, node));
  return (
    kind === 'call' &&
    !!second &&
    first?.node.params.length === 0 &&
    callStack(lock.keyState.acquire).some(({ fn }) => fn === first.node) &&
    !lock.uses.some(
      (use) => triesToRelease(use) && callStack(use.command).some(({ fn }) => fn === first.node),
    )
  );
}

/** True for the unread `expectOk` in `client.set(…, expectOk(resolve, reject))`, whose result gets the reply. */
const makesCallback = (guess: Guess, { lock }: Runs): boolean =>
  lock.keyState.acquire.written.at(-1)?.guess === guess &&
  guess.inputs.some(({ kind }) => kind === 'function' || kind === 'native');

/** Unread code that is given the key before the work can ask Redis for the owner, or name the key of a command that does. */
export function findUnreadOwnerCheck({ faulted, offence, lock }: Runs): Located | undefined {
  // Each request spells the key from its own inputs. If unread code makes all of it, a caller's check is not recognised.
  const { guess: maker } = lock.keyState.key;
  if (maker?.kind === 'call') return maker;
  // Nor is it if the key has no literal part.
  if (!isSpecificPattern(lock.keyState.pattern)) return lock.keyState.acquire;
  const isKey = (value: Value): boolean => value.kind === 'template' && isSameKey(value, lock.keyState);
  const asksItself = (guess: Guess): boolean =>
    guess.kind === 'call' &&
    (isDiscarded(guess.site) || listBranchesOn(guess, faulted).length > 0) &&
    !returnsNormally(lastName(guess.site));
  const leadsToCommand = (guess: Guess): boolean =>
    faulted.commands.some(
      ({ args, eventIndex }) => eventIndex < offence && args.some((arg) => restsOn(arg, guess)),
    );
  const getsKey = ({ inputs }: Guess): boolean =>
    inputs.flatMap((input) => (input.kind === 'list' ? input.items : input)).some(isKey);
  // A function that only reads does not count as lock code, so any that is waited for may be the check.
  const mayRunCheck = (guess: Guess): boolean => isWaitedFor(guess) && listIdleFunctions(guess).length > 0;
  return faulted.run.guesses.find(
    (guess) =>
      guess.eventIndex < offence &&
      (mayRunCheck(guess) || (getsKey(guess) && (asksItself(guess) || leadsToCommand(guess)))),
  );
}

function mayThrow(guess: Guess, { faulted: { events }, offence }: Runs): boolean {
  const { kind, eventIndex, called, site } = guess;
  if (kind === 'relay') return true;
  if (eventIndex === offence || isLogMethod(lastName(site))) return false;
  // Whatever its name, such a call may decide whether a function runs.
  if (called?.length || listIdleFunctions(guess).length > 0) return true;
  return kind === 'call' && !returnsNormally(events[eventIndex]?.name ?? '');
}

/** True for `return tracer.tag(reply)`. It is taken for a log by its name, but the caller may test its result. */
const isPassedOn = (guess: Guess, { events }: Trace): boolean =>
  guess.kind === 'result' &&
  !isLogMethod(lastName(guess.site)) &&
  events.some(
    ({ kind, values }) =>
      (kind === 'return' || kind === 'write') && values.some((one) => restsOn(one, guess)),
  );

/** True for `bail(error)` in `await retry(async (bail) => …)`. The wrapper has supplied that function, and may throw because it was called. */
function tellsWrapper(guess: Guess, runs: Runs): boolean {
  const { events, run } = runs.faulted;
  const { site, callee } = events[guess.eventIndex] ?? {};
  if (site !== guess.site || !callee) return false;
  const isSuppliedTo = ({ inputNames }: Activation): boolean =>
    somePart(
      callee,
      (part) => part.kind === 'unknown' && isParameter(part) && !!inputNames?.has(part.name || 'options'),
      holderOf,
    );
  const callback = callStack(guess).find(isSuppliedTo);
  const wrapper = run.guesses.find(({ called, site: call }) => called && call === callback?.site);
  const isWorkAfter = events
    .slice(callback?.endedAt ?? Infinity, runs.offence + 1)
    .some(({ kind }) => kind === 'call' || kind === 'command' || kind === 'return');
  return !!wrapper && !isDetached(wrapper.site) && isWorkAfter && wouldSkipOffence(wrapper, runs);
}

const holderOf = (value: Value): readonly Value[] | null =>
  value.kind === 'unknown' && value.origin === 'member' ? value.from : null;

/** True for `schema.parse(reply);`. A conversion or a constructor whose result is dropped can only be there to throw. */
const onlyValidates = ({ kind, site }: Guess, { events }: Trace): boolean =>
  (kind === 'result' || kind === 'name') &&
  isDiscarded(site) &&
  !events.some((log) => log.kind === 'log' && log.site === site);

/** True if a throw of the unread code would skip the offence. One in a `finally` or `catch` around it happens all the same. */
function wouldSkipOffence(guess: Guess, { faulted: { events }, offence }: Runs): boolean {
  if (guess.kind === 'relay') return true;
  const event = events[offence];
  const offending = event ? listSites(event.site, event.scope) : [];
  return !listSites(guess.site, guess)
    .flatMap(ancestorsOf)
    .flatMap(listClausesAfter)
    .some((clause) => offending.some((site) => contains(clause, site)));
}

/** The clauses that still run if this part of a `try` statement throws. */
function listClausesAfter(part: Node): Node[] {
  const { parent } = part;
  if (parent?.type !== 'TryStatement' || part === parent.finalizer) return [];
  return [parent.handler, parent.finalizer]
    .filter((clause) => clause !== null)
    .filter((clause) => clause !== part);
}

/** True for a call that ends a branch or a function. A function that was followed for this question may leave the `throw` to another one. */
function standsForThrow(guess: Guess, { plan }: Trace): boolean {
  const followed = callStack(guess).filter(({ fn }) => fn && plan.follows?.(fn));
  return [guess, ...followed].some(({ site }) => site && endsBranch(site));
}

function endsBranch(node: Node): boolean {
  const { parent } = node;
  switch (parent?.type) {
    case 'AwaitExpression':
    case 'ExpressionStatement':
      return endsBranch(parent);
    case 'BlockStatement':
      return parent.body.at(-1) === node;
    case 'ConditionalExpression':
    case 'IfStatement':
    case 'SwitchCase':
      return parent.test !== node;
    case 'LogicalExpression':
      return parent.right === node;
    default:
      return false;
  }
}
