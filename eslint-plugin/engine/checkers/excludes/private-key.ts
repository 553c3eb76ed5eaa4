/** Reports a key that contains a value which this request or its process has generated. No other server ever asks for that key. */
import { callStack } from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import { isClock, isMadeIn, somePart, unknown, type Fresh, type Value } from '../../interpreter/values.ts';
import { isWrite, queriesOf, someInput } from '../../models/databases/queries.ts';
import { patternOf, sharedPattern } from '../../models/redis/keys.ts';
import {
  ancestorsInFunction,
  ancestorsOf,
  contains,
  isFunction,
  lastName,
  receiverName,
  type Node,
} from '../../syntax.ts';
import { acquireSite, reportOrder, type Section } from '../section/section.ts';

export function checkPrivateKey(section: Section): void {
  const { keyState } = section;
  const hasPart = (test: (fresh: Fresh, section: Section) => boolean): boolean =>
    somePart(keyState.key, (part) => part.kind === 'fresh' && test(part, section), distinctInputs);
  const isOfRequest = hasPart(identifiesRequest);
  if (!isOfRequest && !hasPart(identifiesProcess)) return;
  reportOrder(section, { defect: 'privateKey', site: acquireSite(keyState) }, { isOfProcess: !isOfRequest });
}

const identifiesRequest = (fresh: Fresh, section: Section): boolean =>
  fresh.created === 'perRequest' &&
  isGenerated(fresh, section) &&
  !isCaptured(fresh, section) &&
  !isPublished(fresh, section);

/**
 * True for the process's id, and for one that a module, a singleton or an exported factory generates. A host name does not count,
 * because the processes of one host may well share a resource, such as a disk.
 */
function identifiesProcess(fresh: Fresh, section: Section): boolean {
  const isOfFactory = section.baselineTrace.plan.steps.length > 1 && isCaptured(fresh, section);
  const isLongLived = fresh.created === 'once' || isOfFactory;
  return (
    isLongLived &&
    (fresh.source === 'pid' || isGenerated(fresh, section)) &&
    !isAddedByOtherFile(fresh, section) &&
    !namesResource(fresh, section)
  );
}

/** True if the analysed file calls code that puts its own id into the key. The file of that code gets the finding. */
function isAddedByOtherFile(fresh: Fresh, { keyState: { acquire } }: Section): boolean {
  const call = callStack(acquire).find((each) => each.module.tag !== '' && each.site === localSite(acquire));
  if (!call) return false;
  const hasId = (value: Value): boolean => someInput(value, ({ id }) => id === fresh.id);
  const isOwn = !!fresh.site && contains(call.module.program, fresh.site);
  return !call.args.some(hasId) && (isOwn || !hasId(call.self));
}

/** True if the file also gives the id to other code or uses it in another key. The lock may then guard something of this process. */
function namesResource(fresh: Fresh, { traces, keyState }: Section): boolean {
  // Work that receives the lease also receives the lock's key.
  const isLockKey = (part: Value): boolean =>
    part.kind === 'template' && patternOf(part) === keyState.pattern;
  const hasId = (value: Value): boolean => someInput(value, ({ id }) => id === fresh.id, isLockKey);
  return traces.some(
    ({ events, commands }) =>
      events.some(({ kind, values }) => kind === 'call' && values.some(hasId)) ||
      commands.some(({ effects }) =>
        effects.some(({ key }) => hasId(key) && patternOf(key) !== keyState.pattern),
      ),
  );
}

const CONVERSION =
  /^(?:\+|String|Number|toString|valueOf|getTime|toISOString|toInstant|isoformat|[uU]nix\w*|toEpochMilli|timestamp|JSON\.stringify|join|hex|update|(?:hex)?digest|md5|sha\d+|to(?:Lower|Upper)Case)$/;
const TRUNCATION = /^(?:slice|substring|substr|replace(?:All)?|(?:Math\.)?(?:floor|round))$/;

/** A random number from a smaller range picks a shard. */
const MIN_RANDOM_RANGE = 10_000;

/** Follows only operations that keep values distinct. Dividing, formatting or cutting a time makes a bucket. */
function distinctInputs(value: Value): readonly Value[] | null {
  if (value.kind === 'template') return value.parts;
  if (value.kind === 'list') return value.items;
  if (value.kind !== 'unknown') return null;
  const isScaled =
    value.name === '*' &&
    value.from.some((factor) => factor.kind === 'constant' && Number(factor.value) >= MIN_RANDOM_RANGE);
  const isCutRandom = (isScaled || TRUNCATION.test(value.name)) && !someInput(value, isClock);
  const isUnaryPlus = value.id === unknown(`+${value.from[0]?.id ?? ''}`, 'computed').id;
  return CONVERSION.test(value.name) || isUnaryPlus || isCutRandom ? value.from : null;
}

/** Narrower than the platform model, which also treats `user.getUuid()` and `new ObjectId(id)` as fresh. */
const GENERATOR =
  /^(?:random(?:UUID(?:v7)?|Bytes|String)?|(?:gen|make|new|create)\w*id|(?:generate|new|create)?(?:uuid)?(?:v?[147])?|ulid|nanoid|cuid|now|Date|dayjs|moment|hrtime|bigint|instant|\w+DateTimeISO)$/i;

function isGenerated({ id, site, source }: Fresh, { keyState, baselineTrace }: Section): boolean {
  if (!site || !('callee' in site) || !GENERATOR.test(lastName(site.callee))) return false;
  // The argument of a clock is another time, except in `Temporal.Now`, which takes a time zone.
  const isFixedBy = ({ type }: Node): boolean =>
    source === 'clock' ? receiverName(site) !== 'Now' : type !== 'Literal';
  if (site.arguments.some(isFixedBy)) return false;
  const reached = [...baselineTrace.run.reachedCalls];
  // `date.setMinutes(0, 0, 0)` rounds in place.
  const rounds = (call: Node): boolean => /^set(?:UTC)?(?:Hours|Minutes|Seconds)$/.test(lastName(call));
  if (site.type === 'NewExpression' && reached.some(rounds)) return false;
  // The id of a generated value names the calls that led to it, such as that of `randomName()` in `name || randomName()`.
  const offsets = new Set(id.match(/(?<=>)\d+/g)?.map(Number));
  const acquires = keyState.acquire.callStack;
  const calls = reached.filter((call) => offsets.has(call.range[0]) && !acquires.includes(call));
  return ![site, ...calls].some((call) => isFallback(call, acquires));
}

/** True if a method or a returned function closes over the value. All its callers then ask for the same key. */
const isCaptured = (fresh: Fresh, { keyState }: Section): boolean =>
  callStack(keyState.acquire).some(
    ({ fn, args, callPath }) =>
      (fn?.parent.type === 'Property' || fn?.parent.type === 'ReturnStatement') &&
      ancestorsOf(fn.parent).some(isFunction) &&
      !isMadeIn(fresh, callPath) &&
      !args.some((arg) => someInput(arg, ({ id }) => id === fresh.id)),
  );

/** In `requestId ?? randomUUID()`, requests without an id are meant not to contend. */
const isFallback = (site: Node, acquires: readonly Node[]): boolean =>
  ancestorsInFunction(site)
    .filter(({ type }) =>
      /^(?:LogicalExpression|ConditionalExpression|IfStatement|AssignmentPattern)$/.test(type),
    )
    .some((choice) => !acquires.some((call) => contains(choice, call)));

/** True for the id of a new record, which later requests can look up and lock too. */
function isPublished(fresh: Fresh, { baselineTrace, keyState, traces, start, release }: Section): boolean {
  const isFresh = ({ id }: Value): boolean => id === fresh.id;
  // A stored time is an id only as part of a string.
  const isId = (part: Value): boolean =>
    fresh.source === 'clock' ? part.kind === 'template' && someInput(part, isFresh) : isFresh(part);
  const contains = (value: Value): boolean => someInput(value, isId);
  const shared = sharedPattern(keyState.pattern);
  if (!release && baselineTrace.stepResults.some(({ result }) => contains(result))) return true;
  const writes = queriesOf(baselineTrace.run).filter((query) => isWrite(query) && query.args.some(contains));
  if (writes.length === 0) return false;
  const isLockedByOthers = traces.some(({ server }) =>
    server.acquired.some((held) => held.pattern === shared),
  );
  return writes.some(({ index }) => index < start || isLockedByOthers);
}
