/** A helper that takes an optional token is reported for its fallback only while a lock may reach that. */
import {
  isDeliberateRelease,
  isTokenDefect,
  TOKEN_DEFECTS,
  type Command,
  type Sighting,
} from 'lockproof-engine';
import type { FileLock, Locks } from '../locks/index.js';
import { functionOf, objectProperty } from '../semantic/ast.js';
import { mayName } from '../semantic/contracts.js';
import { isEmptyValue, valuesOf } from '../semantic/definitions.js';
import { invocationOf, type Invocation } from '../semantic/functions.js';
import { isForcedName, isSweepName } from 'lockproof-engine/vocabulary';
import { argumentFor, type Input } from '../semantic/inputs.js';
import { findForwardedInput, findOptionalToken } from '../semantic/optional-token.js';
import { placeOf } from '../semantic/place.js';
import { PROJECT, WITHOUT_CALLERS } from '../semantic/reach.js';
import { callersOf, findCallers } from '../semantic/references.js';
import { fileOf } from '../semantic/sources.js';
import { hasType } from '../semantic/types.js';
import { resolve } from '../semantic/values.js';
import type { Node } from '../support/types.js';
import { attempt } from '../workspace/errors.js';
import { isPublished } from '../workspace/manifests.js';
import type { OpenFile } from './open-file.js';

export function withoutUnusedFallbacks(file: OpenFile, locks: Locks): Locks {
  if (file.language || !file.settings.imports) return locks;
  const unused = new Set<object>(
    locks
      .findingsOf('blindDelete', 'blindRenew', ...TOKEN_DEFECTS)
      .filter(({ finding }) => findOptionalToken(finding.site) && !findFallbackUser(file, finding)),
  );
  const undecided = locks.undecided.filter((lock) => !isFallbackOfCallers(lock));
  return unused.size === 0 && undecided.length === locks.undecided.length
    ? locks
    : {
        ...locks,
        undecided,
        findingsOf: (...defects) => locks.findingsOf(...defects).filter((one) => !unused.has(one)),
      };
}

/** True for the plain DEL of a release helper that has a file to itself. A caller that passes no token has a record of its own. */
const isFallbackOfCallers = ({ acquire, releases }: FileLock): boolean =>
  !acquire &&
  releases.length > 0 &&
  releases.every(({ call }) => {
    const input = findOptionalToken(call);
    const callers = input && attempt(() => callersOf(input.fn, WITHOUT_CALLERS));
    return !!callers && !(callers instanceof Error) && callers.calls.length > 0;
  });

/** A place from which a lock may get to the finding without a token. It is the finding itself if callers are out of sight. */
export function findFallbackUser(file: OpenFile, { site, defect }: Sighting): Node | null {
  const visited = new Set<Node>();
  const search = (input: Input, isOwn: boolean): Node | null => {
    if (visited.has(input.fn)) return null;
    visited.add(input.fn);
    const { calls, possible, passedOn, isExported } = findCallers(input.fn, PROJECT, true);
    const unresolved = possible.flatMap((node) => invocationOf(node) ?? []);
    if (isOwn && calls.length + unresolved.length === 0) return site;
    for (const call of new Set([...calls, ...unresolved.filter((one) => mayName(one.callee, input.fn))])) {
      const forwarded = findForwardedInput(input, call);
      const user =
        forwarded && !isFieldOfMessage(forwarded, input, call)
          ? search(forwarded, false)
          : mayHarmLock(call, input) && call;
      if (user) return user;
    }
    return (
      passedOn[0] ??
      (isOwn && isExported && !isTokenDefect(defect) && input.option === null && isPublished(file.path)
        ? site
        : null)
    );
  };
  const mayHarmLock = (call: Invocation, input: Input): boolean => {
    if (passesToken(call, input)) return false;
    const { path } = fileOf(call);
    const locks = path === file.path ? file.localLocks() : file.open(path)?.localLocks();
    const traced = locks?.commands.filter(({ command }) => command.callStack.includes(call)) ?? [];
    if (!locks || traced.length === 0) return true;
    const { sightings, traces } = locks.analysis;
    if (isTokenDefect(defect))
      return sightings.some(
        (one) => isTokenDefect(one.defect) && one.keyState.acquire.callStack.includes(call),
      );
    if (traced.some(({ command }) => isUnknownField(command.activation, call, input))) return true;
    return traced.some(
      ({ command, trace }) =>
        command.callStack.includes(site) &&
        !(isMeantToForce(call) && isDeliberateRelease(command, trace, traces)),
    );
  };
  const input = findOptionalToken(site);
  const found = input && attempt(() => search(input, true));
  return found instanceof Error ? site : found;
}

/** True for `unlock(key, job.token)` and `run(job)` in a handler that only a library calls. Its job may lack the field. */
const isFieldOfMessage = (forwarded: Input, input: Input, call: Invocation): boolean =>
  forwarded.option !== null &&
  (input.option === null || argumentFor(input, call) === 'hidden') &&
  callersOf(forwarded.fn).calls.length === 0;

/** A helper named `clearLock` makes none of its calls a forced release. The caller's own name, or a script's top level, has to. */
function isMeantToForce(call: Node): boolean {
  const { names } = placeOf(call);
  return !functionOf(call) || names.some((name) => isForcedName(name) || isSweepName(name));
}

/** A handle has the token unless code in sight builds one without. */
function passesToken(call: Invocation, input: Input): boolean {
  const argument = argumentFor(input, call);
  if (argument !== 'hidden')
    return argument !== 'omitted' && !isEmptyValue(argument) && !mayBeMissing(argument);
  const handle = call.arguments[input.index];
  const made = handle && input.option !== null ? valuesOf(handle) : [];
  const literals = made.flatMap(({ node }) => (node?.type === 'ObjectExpression' ? node : []));
  return literals.length > 0 && literals.every((literal) => objectProperty(literal, input.option ?? ''));
}

/** True for a field without a type, such as that of a job. Only a run can show that it is set. */
const mayBeMissing = (argument: Node): boolean =>
  resolve(argument).type === 'MemberExpression' && !hasType(argument, 'string');

function isUnknownField(activation: Command['activation'] | null, call: Node, input: Input): boolean {
  if (activation?.site !== call) return !!activation && isUnknownField(activation.caller, call, input);
  const value = activation.args[input.index];
  return input.option === null && value?.kind === 'unknown' && value.origin === 'member';
}
