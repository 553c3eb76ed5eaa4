/**
 * The repair of a lock's own commands: what its acquire stores, and how each release and renewal compares that. The lifetime decides
 * who the owner is.
 *
 *     section       a new token for each acquire, which the request passes to its release
 *     hold          the owner's id, or a token that is saved with the record
 *     leadership    one id for each process
 */
import { isTokenDefect } from 'lockproof-engine';
import { hasLockWord, isReleaseName } from 'lockproof-engine/vocabulary';
import { idOfLocation } from '../../project/fragments.js';
import type { Location, StoredValue, WrittenCommand } from '../../project/records.js';
import { distinct, groupBy } from '../../support/groups.js';
import type { Text } from '../../support/text.js';
import type { Code, Guarded, Operands } from './code.js';
import { sentences, writeDisableComment, type Situation, type Step, type Subject } from './step.js';
import { COMMAND_STEPS as STEPS, COMMAND_SUMMARIES as SUMMARIES } from './texts.js';

const WITHOUT_NX = new Set(['checkThenSet', 'setWithoutNx']);
const OF_ACQUIRE = new Set([...WITHOUT_NX, 'missingExpiry', 'nonAtomicExpiry']);

const CHECKED_IN_CLIENT = new Set(['compareInClient', 'comparesBytes', 'compareThenRenew', 'sharedWatch']);

const WITHOUT_LOCK = new Set(['releaseByNonHolder', 'releaseWithoutAcquire']);

/** A value that code can name again at the release, such as `userId`, `this.id` or `adminId.toString()`. */
const REFERENCE = /^(?:[\w$.]+(?:\.toString\(\))?|(?:String|str)\([\w$.]+\))$/;

const rewritesAcquire = ({ messageIds }: Situation): boolean => messageIds.some((id) => OF_ACQUIRE.has(id));

/** Without NX nothing shows who owns the key, so its blind release may be reported only after the repair. */
const changesOwner = ({ messageIds }: Situation): boolean =>
  messageIds.some((id) => !OF_ACQUIRE.has(id) || WITHOUT_NX.has(id));

const needsToken = (situation: Situation): boolean => {
  const { messageIds, value, lifetime, isCompared } = situation;
  const isCheckedInClient = messageIds.some((id) => CHECKED_IN_CLIENT.has(id));
  // Only a comparison shows that what a caller passes is meant as a token.
  const isToken =
    value === 'random' || value === null || (value === 'given' && (isCompared || isCheckedInClient));
  const isOwner = lifetime === 'section' ? isToken : value !== 'constant';
  return changesOwner(situation) && (!isOwner || messageIds.some(isTokenDefect));
};

type Owner = Exclude<keyof typeof SUMMARIES, 'atomicAcquire'>;

function chooseOwner(situation: Situation): Owner {
  const isNew = needsToken(situation);
  if (situation.lifetime === 'leadership') return isNew ? 'newLeaderId' : 'compareLeaderId';
  if (situation.lifetime === 'section') return isNew ? 'newToken' : 'compareToken';
  return isNew || situation.value === 'random' ? 'savedToken' : 'compareOwnerId';
}

export function summarizeCommands(situation: Situation): { id: string; summary: Text } {
  const { atomicAcquire } = SUMMARIES;
  if (situation.messageIds.every((id) => OF_ACQUIRE.has(id)) && !needsToken(situation))
    return { id: 'atomicAcquire', summary: atomicAcquire };
  const id = chooseOwner(situation);
  const { en, zh } = SUMMARIES[id];
  return {
    id,
    summary: rewritesAcquire(situation)
      ? {
          en: `${atomicAcquire.en}, ${en.includes(', and') ? '' : 'and '}${en}`,
          zh: `${atomicAcquire.zh}，${zh}`,
        }
      : { en, zh },
  };
}

interface Plan extends Subject {
  /** True if the acquire has to store another value. */
  readonly isNew: boolean;
  /** True if no command is known to go to a Redis client, so that a SET with NX or a script may not fit. */
  readonly isStore: boolean;
  /** The expression for the owner's value. */
  readonly owner: string;
  readonly stored: StoredValue | null;
  readonly acquires: readonly WrittenCommand[];
}

const byPlace = (commands: readonly WrittenCommand[]): WrittenCommand[] =>
  distinct(commands, (command) => [command, command.wrapperCall ?? command].map(idOfLocation).join());

/** A general wrapper has a record of its own, which knows nothing of the lock that calls it. */
function omitWrappers(commands: readonly WrittenCommand[]): WrittenCommand[] {
  const wrappers = new Set(
    commands.flatMap(({ wrapperCall, path, within }) => (wrapperCall ? `${path} ${within}` : [])),
  );
  return commands.filter(
    ({ wrapperCall, path, within }) => wrapperCall ?? !wrappers.has(`${path} ${within}`),
  );
}

export function listCommandSteps(subject: Subject): Step[] {
  const { findings, locks, lifetime } = subject;
  const reported = findings.flatMap(({ written }) => written?.command ?? []);
  const all = byPlace(omitWrappers([...reported, ...locks.flatMap(({ written }) => written)]));
  const acquires = all.filter(({ stored }) => stored);
  const stored = acquires[0]?.stored ?? null;
  const named = stored?.text && REFERENCE.test(stored.text) ? stored.text : null;
  const isNew = needsToken(subject);
  const newName = lifetime !== 'leadership' ? 'token' : named?.includes('.') ? named : 'instanceId';
  const unnamed = lifetime === 'hold' && subject.value !== 'random' ? 'ownerId' : 'token';
  const owner = isNew ? (stored?.isRecord ? 'token' : newName) : (named ?? stored?.ownerField ?? unnamed);
  const isStore = findings.every(({ written }) => written?.style.isClient === false);
  const plan = { ...subject, isNew, isStore, owner, stored, acquires };
  const accepted = new Set(locks.flatMap(({ suppressed = [] }) => suppressed.map(idOfLocation)));
  const isBlind = (command: WrittenCommand): boolean =>
    !command.stored &&
    command.role !== 'acquire' &&
    (reported.includes(command) ||
      (!command.isCompared &&
        subject.messageIds.some((id) => WITHOUT_NX.has(id)) &&
        !accepted.has(idOfLocation(command.wrapperCall ?? command))));
  const blind = changesOwner(subject) ? all.filter(isBlind) : [];
  const later = isNew ? all.filter(({ role }) => role !== 'acquire') : blind;
  const refused = findings.filter(({ messageId }) => WITHOUT_LOCK.has(messageId));
  const storeSteps = [
    { text: STEPS.changeStore, places: [...acquires, ...blind] },
    { text: STEPS.useMutex, code: writeDisableComment(subject) },
  ];
  return [
    ...(isStore ? storeSteps : []),
    ...(isNew ? [createToken(plan, later)] : []),
    ...listAcquireSteps(plan),
    ...listGuardSteps(plan, blind),
    ...(isNew || blind.length > 0 ? listCarryingSteps(plan, later) : []),
    ...(isNew || blind.length > 0 ? listOverwriteSteps(plan, [...acquires, ...blind]) : []),
    ...(refused.length > 0 ? [{ text: STEPS.skipRelease, places: refused }] : []),
    ...(blind.length > 0 ? [{ text: STEPS.findOthers }] : []),
  ];
}

function createToken(plan: Plan, later: readonly WrittenCommand[]): Step {
  const { lifetime, owner, stored, acquires, writerAt, findings } = plan;
  const isLeader = lifetime === 'leadership';
  const isInHelper =
    lifetime === 'section'
      ? later.some((command) => isApart(command, plan))
      : hasLockWord(nameOf(acquires[0]));
  const places = acquires.flatMap((acquire) => {
    const callers = isInHelper ? listCallers([acquire], plan) : [];
    return callers.length > 0 ? callers : placeOf(acquire);
  });
  return {
    text: sentences(
      isLeader ? STEPS.createId : STEPS.createToken,
      !isLeader && isInHelper && STEPS.createInCaller,
      !!stored?.isRecord && (stored.ownerField === 'token' ? STEPS.fillField : STEPS.addField),
    ),
    data: { helper: nameOf(acquires[0]) },
    places: isLeader ? [] : places,
    code: writerAt(acquires[0] ?? findings[0]).newToken(owner),
  };
}

/** True if no variable beside an acquire reaches the command. */
const isApart = (command: WrittenCommand, plan: Plan): boolean => isOutsideAcquire(placeOf(command), plan);

function isOutsideAcquire({ path, range }: Location, { acquires }: Plan): boolean {
  return !acquires.some(
    ({ scope }) => scope?.path === path && scope.range[0] <= range[0] && range[1] <= scope.range[1],
  );
}

/** The calls of the commands' functions that runs have made. */
const listCallers = (commands: readonly WrittenCommand[], { locks }: Plan): Location[] =>
  locks
    .flatMap(({ written }) => written)
    .flatMap((run) =>
      commands.some((command) => isSame(placeOf(run), placeOf(command))) ? (run.caller ?? []) : [],
    );

const placeOf = (command: WrittenCommand): Location => command.wrapperCall ?? command;
const nameOf = (command: WrittenCommand | undefined): string =>
  (command?.wrapperCall ?? command)?.within ?? '…';

function operandsOf(command: WrittenCommand, { acquires, findings }: Plan): Operands {
  const isQueued = isInPipeline(command, findings);
  const sibling = acquires.find(({ path }) => path === command.path);
  return {
    ...command,
    isWrapped: !!command.wrapperCall,
    client: (isQueued ? sibling?.client : command.client) ?? 'redis',
    key: command.key ?? 'key',
    ttl: command.ttl ?? { text: 'ttlMs', unit: 'ms' },
  };
}

const isInPipeline = (command: WrittenCommand, findings: Plan['findings']): boolean =>
  findings.some(({ written }) => written?.command === command && written.isQueued);

function listAcquireSteps(plan: Plan): Step[] {
  const { messageIds, isNew, isStore, owner, writerAt, findings } = plan;
  const isFaulty = (acquire: WrittenCommand): boolean =>
    findings.some(
      ({ messageId, written }) =>
        OF_ACQUIRE.has(messageId) &&
        (!written?.command || idOfLocation(written.command) === idOfLocation(acquire)),
    );
  const steps = plan.acquires.flatMap((acquire): Step | [] => {
    const { stored, wrapperCall, value, isScript } = acquire;
    const isReplaced = isNew && !stored?.isRecord;
    if (isStore || !isFaulty(acquire)) {
      if (!isReplaced || stored?.text === owner) return [];
      const lines = stored?.acquire?.join(owner).split('\n');
      return {
        text: isScript && !lines ? STEPS.storeInScript : STEPS.storeToken,
        data: { owner },
        places: [placeOf(acquire)],
        code: lines ? { lines } : null,
      };
    }
    if (isScript) return { text: STEPS.acquireInScript, places: [acquire] };
    return {
      text: sentences(
        !!wrapperCall && messageIds.every((id) => id === 'missingExpiry') && STEPS.passTtl,
        wrapperCall ? STEPS.acquireInWrapper : STEPS.replaceAcquire,
        !!wrapperCall && isReplaced && STEPS.passAsValue,
        messageIds.includes('checkThenSet') && STEPS.dropCheck,
        messageIds.includes('nonAtomicExpiry') && STEPS.dropExpire,
        !acquire.ttl && STEPS.chooseTtl,
        !wrapperCall && STEPS.refuse,
      ),
      data: { wrapper: acquire.within ?? '…', owner },
      places: [acquire, wrapperCall],
      code: writerAt(acquire).acquire(
        operandsOf(acquire, plan),
        isReplaced && !wrapperCall ? owner : (value ?? owner),
      ),
    };
  });
  return joinAlike(steps);
}

function listGuardSteps(plan: Plan, blind: readonly WrittenCommand[]): Step[] {
  const { findings, lifetime, stored, isNew, isStore, writerAt } = plan;
  const steps = blind.flatMap((command): Step | [] => {
    const { role, wrapperCall, isScript, value } = command;
    const isRelease = role === 'release';
    const data = { wrapper: command.within ?? '…', owner: plan.owner };
    if (findings.some(({ written }) => written?.isFallback && isSame(written.command, command)))
      return { text: STEPS.dropFallback, data: { helper: nameOf(command) }, places: [placeOf(command)] };
    if (isStore) return [];
    const guarded: Guarded = {
      ...operandsOf(command, plan),
      role: isRelease ? 'release' : 'renew',
      owner: wrapperCall ? 'token' : plan.owner,
      field: stored?.isRecord ? (isNew ? 'token' : stored.ownerField) : null,
      newValue: stored?.isRecord && !isRelease ? value : null,
      onLoss: isRelease
        ? lifetime === 'hold'
          ? null
          : 'warn'
        : lifetime === 'leadership'
          ? 'stepDown'
          : 'stopWork',
    };
    const isQueued = isInPipeline(command, findings);
    return {
      text: sentences(
        wrapperCall ? STEPS.guardInWrapper : isRelease ? STEPS.replaceRelease : STEPS.replaceRenewal,
        isScript && STEPS.keepScript,
        isQueued && STEPS.leavePipeline,
        !!stored?.isEncoded && STEPS.encode,
        !isRelease && !command.ttl && STEPS.chooseTtl,
        !isRelease && (lifetime === 'leadership' ? STEPS.stepDown : STEPS.stopWork),
        (command.hasCallback || !findings[0].written?.style.hasPromises) && STEPS.keepCallback,
      ),
      data,
      places: [command, wrapperCall],
      code: writerAt(command).guard(guarded),
    };
  });
  return joinAlike(steps);
}

const isSame = (a: Location | null, b: Location): boolean => !!a && idOfLocation(a) === idOfLocation(b);

/** The same change in several places is one step. */
function joinAlike(steps: readonly Step[]): Step[] {
  const idOf = ({ text, data, code }: Step): string =>
    JSON.stringify([text.en, text.en.includes('{{') && data, code] satisfies [
      string,
      unknown,
      Code | null | undefined,
    ]);
  return [...groupBy(steps, idOf).values()].map((alike) => ({
    ...alike[0],
    places: alike.flatMap(({ places = [] }) => places),
  }));
}

/** How the owner's value gets to the commands that compare it. */
function listCarryingSteps(plan: Plan, commands: readonly WrittenCommand[]): Step[] {
  const { lifetime, acquires, owner, stored, isNew, isStore, findings, locks, messageIds } = plan;
  const isChecked = (command: WrittenCommand): boolean =>
    findings.some(
      ({ messageId, written }) => CHECKED_IN_CLIENT.has(messageId) && written?.command === command,
    );
  if (!isNew && commands.every(isChecked))
    return isStore ? [] : [{ text: STEPS.ownerIsChecked, data: { owner } }];
  const apart = commands.filter((command) => isApart(command, plan));
  // The function that ends a hold may be a request handler, which has the record at hand.
  const isHelper = (name: string): boolean => lifetime !== 'hold' || hasLockWord(name) || isReleaseName(name);
  const called = apart.filter(
    (command) =>
      !(command.isCompared && command.takesValue) &&
      listCallers([command], plan).length > 0 &&
      isHelper(nameOf(command)),
  );
  const callers = listCallers(called, plan);
  const helpers = [...new Set(called.map(nameOf))].map((name) => `\`${name}\``);
  const route = {
    section: apart.length > 0 && STEPS.passToken,
    hold: chooseOwner(plan) === 'savedToken' ? STEPS.saveToken : STEPS.passOwnerId,
    leadership: false as const,
  }[lifetime];
  const step = {
    text: sentences(
      !isNew && STEPS.ownerIsStored,
      route,
      !!route && helpers.length > 0 && STEPS.requireParameter,
    ),
    data: { owner, helpers: { en: new Intl.ListFormat('en-GB').format(helpers), zh: helpers.join('、') } },
    places: route && callers.length > 0 ? callers : (isNew ? apart : acquires).map(placeOf),
  };
  const readers = locks
    .flatMap(({ uses }) =>
      uses.filter(({ role }) => role === 'readValue' || (role === 'compareOwner' && lifetime === 'hold')),
    )
    .filter((read) => !messageIds.includes('checkThenSet') || isOutsideAcquire(read, plan));
  return [
    ...(route || (!isNew && owner !== stored?.text) ? [step] : []),
    ...(isNew && !stored?.isRecord && readers.length > 0
      ? [{ text: STEPS.checkReaders, places: readers }]
      : []),
  ];
}

/** A write of other data would keep the owner's own release from matching. */
function listOverwriteSteps({ locks }: Plan, rewritten: readonly WrittenCommand[]): Step[] {
  const places = locks
    .flatMap(({ uses }) => uses)
    .filter(
      ({ role, callStack }) =>
        role === 'overwrite' && !callStack.some((call) => rewritten.some((one) => isSame(call, one))),
    );
  return places.length > 0 ? [{ text: STEPS.moveData, places }] : [];
}
