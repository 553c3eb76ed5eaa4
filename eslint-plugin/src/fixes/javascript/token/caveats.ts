/** What a rewritten lock would still get wrong, and what else it would change. */
import { listValueLayers } from '../../../project/description/premises/values.ts';
import { findBypass } from '../../../project/description/sites/bypass.ts';
import {
  isAcquire,
  needsToken,
  pairedSitesOf,
  usesAt,
  type Site,
} from '../../../project/description/sites/index.ts';
import { keyAt } from '../../../project/description/sites/same-key.ts';
import { isKeptPerProcess } from '../../../project/description/sites/shared-state.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { isMeantToForce } from '../../../project/helpers/fallback-users.ts';
import { findTestsOfValue } from '../../../project/description/tests/stored-value.ts';
import { WITH_TESTS } from '../../../semantic/reach.ts';
import { findCallers } from '../../../semantic/resolution/references.ts';
import { fileOf, projectOf, textOf } from '../../../semantic/sources.ts';
import { constantTextOf, keyPatternOf } from '../../../semantic/strings/evaluate.ts';
import type { Node } from '../../../support/types.ts';
import { caveatAt, decline, doubtsAt, type Caveat } from '../../draft/index.ts';
import type { LockChange } from '../tests/change.ts';
import { findTestDoubts } from '../tests/index.ts';
import type { TokenPlan } from './plan.ts';

/** Declines a plan that would silence the findings and keep a race. */
export function assertRaceRemoved({ changesValue, refs, move }: TokenPlan, sites: readonly Site[]): void {
  const plain = changesValue && sites.find(({ use }) => overwritesHolder(use));
  if (plain) decline('withoutNx', plain.call);
  if (move?.slot) return;
  for (const [use, { text }] of refs)
    if (use.value && textOf(use.value) === text && needsToken(use) && isKeptPerProcess(use.value, use.key))
      decline('sharedState', use.value);
}

/** @param uses the commands that get the token. An acquire may get it through a variable, without an edit of its own. */
export function listCaveats(
  plan: TokenPlan,
  sites: readonly Site[],
  uses: LockChange['uses'] = [...new Set([...plan.refs.keys(), ...usesAt(sites.filter(isAcquire))])],
  moved: LockChange['moved'] = [],
): Caveat[] {
  const layers =
    plan.changesValue && moved.length === 0 ? sites.filter(isAcquire).flatMap(listValueLayers) : [];
  const passing = layers.map(({ call, parameter }) => ({
    call,
    value: call.arguments[parameter.index] ?? null,
  }));
  const tests = findTestDoubts({ uses, changesValue: plan.changesValue, moved, passing });
  const isUnnamed = ({ at }: Caveat): boolean => tests.every((test) => test.at?.path !== at?.path);
  const caveats = [
    ...plan.caveats,
    ...tests,
    ...(plan.changesValue ? sites.flatMap(listTestsOfValue).filter(isUnnamed) : []),
    ...sites.filter(({ use }) => isBlindRelease(use)).flatMap(listBypasses),
  ];
  if (!plan.names.mayImport()) caveats.push({ change: 'addsDependency' });
  if (plan.changesValue && sites.some(({ call }) => !projectOf(call).isIndexComplete()))
    caveats.push({ change: 'partialSearch' });
  return caveats;
}

/**
 * For each release helper that gets an optional token, a call that will go on without one: a test's, or a forced release. Any other such
 * call has a finding of its own.
 */
export function listLastingFallbacks({ move }: TokenPlan, route: readonly Site[]): Caveat[] {
  const helpers = new Set(route.filter(({ use }) => needsToken(use)).map(({ helper }) => helper?.fn));
  const stays = (call: Node): boolean =>
    route.every((site) => site.call !== call) &&
    (projectOf(call).isTest(fileOf(call).path) || isMeantToForce(call));
  const calls = (move?.widenings ?? [])
    .filter(({ fn, isRequired }) => !isRequired && helpers.has(fn))
    .flatMap(({ fn }) => findCallers(fn, WITH_TESTS, { isExhaustive: true }).calls.find(stays) ?? []);
  return doubtsAt('keepsFallback', calls);
}

const isBlindRelease = ({ role, guard, isAtomic }: JavaScriptUse): boolean =>
  role === 'release' && !guard?.owner && !isAtomic;

const listBypasses = (release: Site): Caveat[] =>
  pairedSitesOf(release)
    .flatMap((site) => findBypass(site) ?? [])
    .map((condition) => caveatAt('bypassKeepsLock', condition));

/** Without NX, requests overwrite each other's tokens, so a token alone would leave the lock broken. */
const overwritesHolder = ({ role, command: { op, options } }: JavaScriptUse): boolean =>
  role === 'acquire' && (op === 'set' || op === 'setex') && !options.nx && !options.hidden;

function listTestsOfValue(site: Site): Caveat[] {
  const { role, call, value } = site.use;
  const text = role === 'acquire' && value && constantTextOf(value);
  const tests = text ? findTestsOfValue(fileOf(call), keyPatternOf(keyAt(site)), text) : [];
  return tests.map((at) => ({ change: 'testExpectsValue', at }));
}
