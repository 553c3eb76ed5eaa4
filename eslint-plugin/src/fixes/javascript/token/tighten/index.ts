/** The last step of a helper's fix: once every caller passes a token, the helper's fallback is dead code, and goes. */
import { ancestorsOf, isFunction } from 'lockproof-engine/syntax';
import { listCalls, type Search } from '../../../../project/description/sites/callers.ts';
import { RouteRecord } from '../../../../project/description/sites/record.ts';
import type { OpenFile } from '../../../../project/interfaces.ts';
import { unwrap } from '../../../../semantic/syntax/ast.ts';
import { isOptional, parametersOf } from '../../../../semantic/syntax/functions.ts';
import { argumentFor, inputOf, type Input } from '../../../../semantic/syntax/inputs.ts';
import { WITH_TESTS } from '../../../../semantic/reach.ts';
import { isPresenceAt } from '../../../../semantic/flow/reply-uses.ts';
import { isTypeScript, sourceOf, spanOf } from '../../../../semantic/sources.ts';
import { resolve } from '../../../../semantic/resolution/values.ts';
import { bindingOf, isReassigned } from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../../support/types.ts';
import { caveatAt, tag, type Draft } from '../../../draft/index.ts';
import type { FixRequest } from '../../../request.ts';
import { findUnseenCaller } from '../signature.ts';
import { findOtherDeclaration } from '../../../../project/description/premises/dependents.ts';
import { onlyHandlesStub } from '../../../../project/description/tests/stubs.ts';
import { isNeverEmpty } from '../../../../semantic/strings/generated.ts';
import { findMarkedInput, listMarkedInputs } from './marker.ts';
import { isInFallback, matchTightening, type Tightening } from './match.ts';
import { matchReordering, writeReordering } from './reorder.ts';
import { writeTightening } from './write.ts';

/** The fixes for a report on the parameter of a marked helper. The better one also moves the token; the other edits no call. */
export function tightenToken({ file, node: { parent } }: FixRequest): Draft[] {
  const input = parent && isFunction(parent) ? findMarkedInput(parent) : null;
  const tightening = input && matchUnusedFallback(input, searchFrom(file));
  if (!tightening) return [];
  const draft = draftTightenings([tightening]);
  const reordering = matchReordering(tightening, searchFrom(file));
  return reordering ? [{ ...draft, edits: tag('support', writeReordering(reordering)) }, draft] : [draft];
}

/**
 * A package's blind fallback stays reported, because other projects may call it. Once every caller in sight passes a token, its fix
 * requires the tokens of all marked helpers of the file.
 */
export function tightenPublished({ file, node }: FixRequest): Draft | null {
  const tightenings = listMarkedInputs(sourceOf(node).ast).flatMap(
    (input) => matchUnusedFallback(input, { ...searchFrom(file), ignoresUnseen: true }) ?? [],
  );
  const own = tightenings.find(({ checks }) => isInFallback(node, checks));
  return own ? { ...draftTightenings(tightenings), caveats: [caveatAt('newSignature', own.fn)] } : null;
}

const draftTightenings = (tightenings: readonly Tightening[]): Draft => ({
  title: 'requireToken',
  edits: tag('support', tightenings.flatMap(writeTightening)),
  signatures: tightenings.map(({ fn }) => spanOf(fn)),
});

interface CallerSearch extends Search {
  /** True disregards the callers outside the project. */
  readonly ignoresUnseen?: boolean;
}

const searchFrom = (file: OpenFile): Search => ({
  reach: WITH_TESTS,
  record: new RouteRecord(file),
  isInert: onlyHandlesStub,
});

/** Null while any call, in a test too, may pass no token. */
function matchUnusedFallback(input: Input, search: CallerSearch): Tightening | null {
  const isUnused = alwaysGetsToken(input, search, new Set());
  return isUnused && !findOtherDeclaration(input.fn) ? matchTightening(input) : null;
}

/** @param settled the calls that have been looked at, so that a recursion ends */
function alwaysGetsToken(input: Input, search: CallerSearch, settled: Set<Node>): boolean {
  const callers = listCalls(input.fn, search, true);
  const passes = (call: CallExpression): boolean => {
    if (settled.has(call)) return true;
    settled.add(call);
    const argument = argumentFor(input, call);
    if (typeof argument === 'string') return false;
    if (isMadeOrTested(unwrap(argument), call)) return true;
    // In TypeScript, a wrapper's own token has to become required first, or its type would not fit.
    const outer = inputOf(argument);
    return (
      !!outer &&
      (outer.fn === input.fn || !isTypeScript(call) || isRequired(outer)) &&
      (outer.fn === input.fn ? outer.index === input.index : alwaysGetsToken(outer, search, settled))
    );
  };
  return (
    callers.calls.length > 0 &&
    !callers.escape &&
    callers.calls.every(passes) &&
    (!!search.ignoresUnseen || !findUnseenCaller(input.fn, callers))
  );
}

const isRequired = ({ fn, index, option }: Input): boolean =>
  option === null && !findMarkedInput(fn) && !isOptional(parametersOf(fn)[index] ?? fn);

/** True for a constant that is made as a token, and for a variable that a condition around the call has shown to be set. */
function isMadeOrTested(argument: Node, call: CallExpression): boolean {
  const variable = bindingOf(argument);
  if (!variable) return argument.type !== 'MemberExpression' && isNeverEmpty(argument);
  if (!isReassigned(variable))
    return isNeverEmpty(resolve(argument)) || isPresenceAt(call, variable.name, true, variable.scope.block);
  // A variable that is written again may be cleared after an earlier test.
  const branch = ancestorsOf(call).find(({ type }) => type === 'IfStatement');
  return !!branch && isPresenceAt(call, variable.name, true, branch);
}
