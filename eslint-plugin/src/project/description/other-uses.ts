/** Finds what the rest of the project does with the key of one request. The helper's other keys do not count. */
import { areReadAlike, bearsOnFix, compareKeys, type KeyReading } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import { matchesGlob } from 'lockproof-engine/glob';
import { functionOf } from '../../semantic/syntax/ast.ts';
import { activationOf, asParameter, isInvocation } from '../../semantic/syntax/functions.ts';
import { listValueReads } from '../../semantic/redis/optional-token.ts';
import { PROJECT } from '../../semantic/reach.ts';
import { callersOf } from '../../semantic/resolution/references.ts';
import { outcomeAt } from '../../semantic/flow/reply-uses.ts';
import { commandAt, fileOf, spanOf } from '../../semantic/sources.ts';
import { evaluateString, identityOf, keyPatternOf } from '../../semantic/strings/evaluate.ts';
import type { Flow } from '../../semantic/flow/trace.ts';
import type { Node } from '../../support/types.ts';
import { isScript } from '../../workspace/languages.ts';
import { isPublished } from '../../workspace/manifests.ts';
import { followKey } from '../key-search/flow.ts';
import { recordOf } from '../key-search/index.ts';
import { listPatterns } from '../key-search/spellings.ts';
import type { OpenFile } from '../interfaces.ts';
import type { LockUse } from '../records/index.ts';
import { listCallsNamingOwner } from './old-owners.ts';
import type { RacingRun } from './racing-runs.ts';
import { isInApplication } from './sites/callers.ts';
import { chainOf, needsToken, usesAt, type Site } from './sites/index.ts';
import { RouteRecord } from './sites/record.ts';
import { findRequests } from './sites/requests.ts';
import { keyAt } from './sites/same-key.ts';
import { wholeKeyOf } from './uses/generic-wrappers.ts';
import { asUse, describeFlow, type JavaScriptUse } from './uses/index.ts';
import { withReaderFact } from './uses/readers.ts';
import { listTokenBranches, withoutTokenBranches } from './uses/token-check.ts';

/** @param sites every site that gets the request's token */
export function listOtherUsesOfKey(
  { file, lock, sighting }: RacingRun,
  acquire: Site,
  sites: readonly Site[],
): LockUse[] {
  const calls = chainOf(acquire)
    .slice(0, -1)
    .reverse()
    .map(({ call }) => call);
  const [node, wrappers] = wholeKeyOf(acquire.use);
  const stack = [...wrappers, ...calls];
  const patterns = listPatterns(node, stack);
  const mayBeKey = (pattern: string): boolean => patterns.some((own) => bearsOnFix(own, pattern));
  const own = usesAt(sites);
  const twins = listTokenBranches(own);
  const counts = (sink: Flow): boolean =>
    !twins.some((call) => contains(call, sink.node) || sink.stack.includes(call)) &&
    !copiesValue(sink, acquire.use) &&
    listKeysAt(sink, patterns).some(mayBeKey);
  const flow = followKey(fileOf(acquire.call), [{ node, stack }]);
  const record = recordOf(file, lock);
  const { uses, gaps, findReaders } = describeFlow(
    { file, lock },
    {
      ...flow,
      complete: () => ({ ...flow.complete(), sinks: flow.complete().sinks.filter(counts) }),
      wider: () => flow.wider().filter((sink) => counts(sink) && !isMovedRenewal(sink, sites)),
    },
    record.uses.filter(
      ({ path }) => areReadAlike({ pattern: record.keyPattern ?? '' }, sighting.keyState) && !isScript(path),
    ),
    calls,
  );
  const others = withoutTokenBranches(uses).filter(
    ({ call, role }) =>
      !own.some((use) => use.call === call || (use.guard?.read.call === call && role !== 'readValue')),
  );
  const acquiresAgain = flow.complete().sinks.find((sink) => isUnmovedAcquire(sink, sites, acquire));
  return [
    ...others.map(withReaderFact),
    ...[...own, ...others].flatMap((use) => (use.command.options.get ? asUse('readValue', use) : [])),
    ...(acquiresAgain ? [asUse('overwrite', spanOf(acquiresAgain.stack.at(-1) ?? acquiresAgain.node))] : []),
    ...listExpectingSites([...own, ...others], file)
      .filter((site) => !sites.some(({ call }) => call === site.call) && mayBeKey(keyPatternOf(keyAt(site))))
      .map(({ use, call }) => asUse(use.command.value ? 'overwrite' : 'expectsOldValue', spanOf(call))),
    ...listCallsNamingOwner([...own, ...others], mayBeKey)
      .filter((call) => !sites.some((site) => site.call === call))
      .map((call) => asUse('expectsOldValue', spanOf(call))),
    ...listUnresolvedRequests(acquire, sighting.keyState).map((call) =>
      asUse('unresolvedCall', spanOf(call)),
    ),
    ...findReaders(),
    ...gaps,
  ];
}

/** The calls that may run a helper which spells this very key. Such a request would keep its old value, and its blind release. */
const listUnresolvedRequests = (acquire: Site, key: KeyReading): Node[] =>
  chainOf(acquire)
    .slice(1)
    .filter((site) => compareKeys({ pattern: keyPatternOf(keyAt(site)) }, key).value === 'same')
    .flatMap(({ helper }) => (helper ? callersOf(helper.fn).possible : []))
    .filter((node) => isInvocation(node) || (isInvocation(node.parent) && node.parent.callee === node));

/** True if a key reaches a renewal only through calls that get the token. */
const isMovedRenewal = ({ node, stack }: Flow, sites: readonly Site[]): boolean =>
  [node.parent, ...stack].every((call) =>
    sites.some((site) => site.use.role === 'renew' && site.call === call),
  );

/** A method of the helper serves the keys that its callers pass, and none if nothing calls it. */
function listKeysAt({ node, stack, source }: Flow, own: readonly string[]): readonly string[] {
  const [key, calls] =
    keyPatternOf(evaluateString(node, stack)) === '*' ? [source.node, source.stack] : [node, stack];
  const parts = evaluateString(key, calls);
  const pattern = keyPatternOf(parts);
  const fn = parts.map((part) => asParameter(part.node)?.fn).find(Boolean);
  if (!fn || own.includes(pattern) || !own.some((one) => matchesGlob(pattern, one))) return own;
  const { calls: callers, escape } = callersOf(fn);
  return escape || isPublished(fileOf(fn).path) || !isInApplication(fn)
    ? own
    : callers.flatMap((call) => listPatterns(key, [...calls, call]));
}

/** True for a SET with which the acquire's own function writes the very same value again, as to a second server. */
function copiesValue({ node: { parent }, stack }: Flow, { call, value }: JavaScriptUse): boolean {
  const written = parent && parent !== call && commandAt(parent)?.value;
  const depth = stack.findIndex((outer) => functionOf(outer) === functionOf(call));
  return (
    !!written &&
    !!value &&
    depth >= 0 &&
    listValueReads(value).length > 0 &&
    identityOf(evaluateString(written, stack.slice(0, depth + 1))) === identityOf(evaluateString(value))
  );
}

/** True if the request may also take the lock by a call that does not get the token. Its release would then miss. */
function isUnmovedAcquire({ node: { parent }, stack }: Flow, sites: readonly Site[], acquire: Site): boolean {
  if (!isInvocation(parent) || !commandAt(parent)?.options.nx) return false;
  const call = [parent, ...stack].find((one) => contains(activationOf(acquire.call), one));
  if (!call || sites.some((site) => site.call === call)) return false;
  // An earlier section of the function has ended, and a later one starts after the releases.
  return acquire.partners.some(
    (release) =>
      call.range[0] < release.call.range[0] &&
      (acquire.call.range[0] < call.range[0] || outcomeAt(release.call, acquire.call) !== true),
  );
}

/** The outermost calls that compare or write the old value without having acquired the lock themselves. */
function listExpectingSites(uses: readonly JavaScriptUse[], file: OpenFile): Site[] {
  const expects = (use: JavaScriptUse): boolean => needsToken(use) && !!use.value && !use.tokenCheck;
  if (!uses.some(expects)) return [];
  const listUnserved = (site: Site): Site[] => {
    if (site.partners.length > 0) return [];
    const { helper } = site;
    if (helper?.callers.length) return helper.callers.flatMap(listUnserved);
    const isUnreachable =
      helper &&
      !site.inner &&
      !helper.escape &&
      keyAt(site).some(({ node }) => asParameter(node)) &&
      uses.some((use) => use.role === 'acquire' && use.path === site.use.path) &&
      isInApplication(helper.fn);
    return isUnreachable ? [] : [site];
  };
  return findRequests(
    uses.filter((use) => use.role === 'acquire' || expects(use)),
    { reach: PROJECT, record: new RouteRecord(file) },
  )
    .filter(({ use }) => expects(use))
    .flatMap(listUnserved);
}
