/** A helper that takes an optional token is reported for its fallback only while a lock may reach that. */
import {
  callStack,
  isDeliberateRelease,
  isTokenDefect,
  TOKEN_DEFECTS,
  type Command,
  type Sighting,
} from 'lockproof-engine';
import type { FileLock, Locks, TracedCommand } from '../../locks/index.ts';
import { functionOf, objectProperty, unwrap } from '../../semantic/syntax/ast.ts';
import { mayName } from '../../semantic/resolution/targets.ts';
import { valuesOf } from '../../semantic/resolution/definitions.ts';
import { isInvocation, type Invocation } from '../../semantic/syntax/functions.ts';
import { isForcedName, isSweepName } from 'lockproof-engine/vocabulary';
import { argumentFor, type Input } from '../../semantic/syntax/inputs.ts';
import {
  findForwardedInput,
  findOptionalToken,
  findTokenBranch,
} from '../../semantic/redis/optional-token.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import { isPresenceAt } from '../../semantic/flow/reply-uses.ts';
import { fileOf, findFile, textOf } from '../../semantic/sources.ts';
import { hasType } from '../../semantic/types/infer.ts';
import type { Node } from '../../support/types.ts';
import { attemptOr } from '../../workspace/errors.ts';
import { isPublished } from '../../workspace/manifests.ts';
import type { OpenFile } from '../interfaces.ts';
import { isSentByHolders, type Releaser } from './sent-token.ts';
import { nodesOf, usesOf } from './uses.ts';

type Value = Command['args'][number];

export function withoutUnusedFallbacks(file: OpenFile, locks: Locks): Locks {
  if (file.language || !file.settings.imports) return locks;
  const fallbacks = locks
    .findingsOf('blindDelete', 'blindRenew', ...TOKEN_DEFECTS)
    .filter(({ finding }) => findOptionalToken(finding.site));
  const unused = new Set<object>(fallbacks.filter(({ finding }) => !findFallbackUser(file, finding)));
  // A fallback that no caller reaches, or that the helper's whole record reports, is no second lock.
  const isRedundant = (lock: FileLock): boolean =>
    lock.releases.every(({ call }) =>
      fallbacks.some((one) => one.finding.site === call && (unused.has(one) || one.lock !== lock)),
    ) && isFallbackOfCallers(lock);
  const undecided = locks.undecided.filter((lock) => !isFallbackOfCallers(lock));
  return fallbacks.length === 0 && undecided.length === locks.undecided.length
    ? locks
    : {
        ...locks,
        locks: locks.locks.filter((lock) => !isRedundant(lock)),
        undecided,
        findingsOf: (...defects) => locks.findingsOf(...defects).filter((one) => !unused.has(one)),
      };
}

/** True for a record with nothing but the plain DEL of a release helper. A caller that passes no token has a record of its own. */
const isFallbackOfCallers = ({ acquire, releases }: FileLock): boolean =>
  !acquire &&
  releases.length > 0 &&
  releases.every(({ call }) => {
    const input = findOptionalToken(call);
    return !!input && hasCallers(input);
  });

/** A place from which a lock may get to the finding without a token. It is the finding itself if callers are out of sight. */
export function findFallbackUser(file: OpenFile, { site, defect }: Sighting): Node | null {
  const visited = new Set<Node>();
  const search = (input: Input, isOwn: boolean): Node | null => {
    if (visited.has(input.fn)) return null;
    visited.add(input.fn);
    const { uses, isComplete, isExported } = usesOf(input.fn, 'exhaustive');
    const calls = nodesOf(input.fn, uses, 'call').filter(isInvocation);
    const unresolved = nodesOf(input.fn, uses, 'namesake').filter(isInvocation);
    const isUnseen = isComplete ? isOwn && calls.length + unresolved.length === 0 : calls.length === 0;
    if (isUnseen) return site;
    for (const call of new Set([...calls, ...unresolved.filter((one) => mayName(one.callee, input.fn))])) {
      const forwarded = findForwardedInput(input, call);
      const user =
        forwarded && hasCallers(forwarded) ? search(forwarded, false) : mayHarmLock(call, input) && call;
      if (user) return user;
    }
    return (
      nodesOf(input.fn, uses, 'value')[0] ??
      (isOwn && isExported && !isTokenDefect(defect) && input.option === null && isPublished(file.path)
        ? site
        : null)
    );
  };
  const mayHarmLock = (call: Invocation, input: Input): boolean => {
    if (passesToken(call, input)) return false;
    const { path } = fileOf(call);
    const home = path === file.path ? file : file.open(path);
    const locks = home?.localLocks();
    // A run that could not resolve the call has only modelled it, and has not entered the helper.
    const traced = locks?.commands.filter(({ command }) => findArguments(command, call)) ?? [];
    if (!home || !locks || traced.length === 0) return true;
    const { sightings, traces } = locks.analysis;
    if (isTokenDefect(defect))
      return sightings.some(
        (one) => isTokenDefect(one.defect) && one.keyState.acquire.callStack.includes(call),
      );
    return traced.some(({ command, trace }) => {
      const token = findUnknownToken(command, call, input);
      if (token) return mayBeMissing({ helper: file, caller: home }, token, { command, trace });
      return (
        command.callStack.includes(site) &&
        !(isMeantToForce(call) && isDeliberateRelease(command, trace, traces))
      );
    });
  };
  const input = findOptionalToken(site);
  return input && attemptOr(site, () => search(input, true));
}

/** True if a run sends a helper's blind fallback only because it had to guess at a token that the caller is shown to pass. */
export function sparesFallback(caller: OpenFile, traced: TracedCommand): boolean {
  return traced.command.callStack.some((fallback) => {
    const input = findFile(fallback)?.traits.language === null && findTokenBranch(fallback)?.input;
    const call = input && callStack(traced.command).find(({ fn }) => fn === input.fn)?.site;
    if (!call || !isInvocation(call)) return false;
    const token = findUnknownToken(traced.command, call, input);
    if (!token) return false;
    const { path } = fileOf(fallback);
    const helper = path === caller.path ? caller : caller.open(path);
    return passesToken(call, input) || (!!helper && !mayBeMissing({ helper, caller }, token, traced));
  });
}

/** A handler that only a library calls gets whatever its message holds, so its own call of the helper has to show the token. */
const hasCallers = ({ fn }: Input): boolean => usesOf(fn).uses.some(({ kind }) => kind === 'call');

/** A helper named `clearLock` makes none of its calls a forced release. The caller's own name, or a script's top level, has to. */
export function isMeantToForce(call: Node): boolean {
  const { names } = placeOf(call);
  return !functionOf(call) || names.some((name) => isForcedName(name) || isSweepName(name));
}

/** A handle has the token unless code in sight builds one without. */
function passesToken(call: Invocation, input: Input): boolean {
  const argument = argumentFor(input, call);
  if (argument !== 'hidden') return argument !== 'omitted' && isPresent(argument);
  const handle = call.arguments[input.index];
  const made = handle && input.option !== null ? valuesOf(handle) : [];
  const literals = made.flatMap(({ node }) => (node?.type === 'ObjectExpression' ? node : []));
  return literals.length > 0 && literals.every((literal) => objectProperty(literal, input.option ?? ''));
}

/** A cast shows nothing, so it is left out. */
const isPresent = (argument: Node): boolean =>
  hasType(unwrap(argument), 'string') || isPresenceAt(argument, textOf(argument), true);

/** The arguments with which a run entered a function at a call. */
const findArguments = (command: Command, call: Node): readonly Value[] | undefined =>
  callStack(command).find(({ site }) => site === call)?.args;

interface UnknownToken {
  /** The token, or the object that should have it. */
  readonly value: Extract<Value, { kind: 'unknown' }>;
  /** Empty unless the token is a field. */
  readonly fields: readonly string[];
}

/** A run has to guess whether a token that it does not know is there, so the branch that it takes shows nothing. */
function findUnknownToken(command: Command, call: Node, { index, option }: Input): UnknownToken | null {
  const argument = findArguments(command, call)?.[index];
  const field = argument?.kind === 'object' && option !== null ? argument.properties.get(option) : undefined;
  const value = field ?? (argument?.kind === 'object' ? argument.spread : argument);
  if (value?.kind !== 'unknown') return null;
  return { value, fields: [...listFields(value), ...(option === null || field ? [] : [option])] };
}

function mayBeMissing(
  files: Releaser,
  { value, fields }: UnknownToken,
  { command, trace }: Omit<TracedCommand, 'effect'>,
): boolean {
  if (fields.length > 0) return !isSentByHolders(files, command, fields);
  // The result of a generator that cannot be read is a token if the acquire has stored it.
  return value.origin === 'parameter' || !trace.server.acquired.some((held) => held.value.id === value.id);
}

/** `data` and `owner` for `job.data.owner`, however it is spelled. */
const listFields = (value: Value | undefined): string[] =>
  value?.kind === 'unknown' && value.origin === 'member' ? [...listFields(value.from[0]), value.name] : [];
