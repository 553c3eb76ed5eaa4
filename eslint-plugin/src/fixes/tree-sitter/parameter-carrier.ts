/** The carrier `parameter`: each caller creates a token and passes it to the acquire and release functions. */
import type { Node as Syntax } from 'web-tree-sitter';
import { argumentsOf, childrenOf, field } from '../../frontends/syntax.ts';
import { distinct } from '../../support/groups.ts';
import type { Edit } from '../result.ts';
import { freeName, isFileLocal } from './bindings.ts';
import { findDeclarationPoint, type CarrierStrategy } from './carriers.ts';
import type { Command, Dialect } from './dialect.ts';
import { appendItem, insertBefore } from './edits.ts';
import { calleeText, callOf, enclosingClass, findMentions, nameOf, scopeOf } from './nodes.ts';

interface LockFunction {
  readonly node: Syntax;
  readonly name: Syntax;
  readonly parameters: Syntax;
  readonly calls: readonly Syntax[];
}

export const carryInParameter: CarrierStrategy = (lock, dialect, writer) => {
  const acquirers = findLockFunctions(lock.acquires, dialect);
  const releasers = findLockFunctions(lock.actions, dialect);
  if (!acquirers || !releasers) return null;
  const functions = [...acquirers, ...releasers];
  const calls = functions.flatMap((each) => each.calls);
  const callers = distinctScopes(calls);
  const scopes = [...functions.map(({ node }) => node), ...callers];
  if (new Set(scopes.map(({ id }) => id)).size < scopes.length) return null;
  const starts = callers.map((caller) =>
    findCallerStart(callsIn(caller, acquirers), callsIn(caller, releasers)),
  );
  if (!starts.every((start) => start !== null)) return null;
  const token = freeName(dialect.tokenNames, scopes);
  const declare = (start: Syntax): Edit =>
    insertBefore(start, dialect.declareToken(token, writer.newToken(start), start));
  const isPublic = functions.some(({ name }) => dialect.visibility(name) === 'public');
  return {
    stored: token,
    edits: [...starts.map(declare), ...functions.flatMap((each) => addParameter(each, token, dialect))],
    signatures: functions.map(({ node }) => node),
    caveats: isPublic ? [{ change: 'newSignature' }] : [],
  };
};

const distinctScopes = (nodes: readonly Syntax[]): Syntax[] => distinct(nodes.map(scopeOf), ({ id }) => id);

const callsIn = (caller: Syntax, functions: readonly LockFunction[]): Syntax[] =>
  functions.flatMap(({ calls }) => calls).filter((call) => scopeOf(call).id === caller.id);

/** A caller must release only keys that it acquired itself. */
function findCallerStart(acquires: readonly Syntax[], releases: readonly Syntax[]): Syntax | null {
  const passed = new Set(acquires.flatMap(argumentsOf).map(({ text }) => text));
  return releases.flatMap(argumentsOf).every(({ text }) => passed.has(text))
    ? findDeclarationPoint(acquires, releases)
    : null;
}

function findLockFunctions(uses: readonly Pick<Command, 'call'>[], dialect: Dialect): LockFunction[] | null {
  const scopes = distinctScopes(uses.map(({ call }) => call));
  const functions = scopes.map((node) => readLockFunction(node, dialect));
  return functions.length > 0 && functions.every((each) => each !== null) ? functions : null;
}

/** Null unless every mention of the function is a direct call in this file. */
function readLockFunction(node: Syntax, dialect: Dialect): LockFunction | null {
  const [name, parameters] = [field(node, 'name'), field(node, 'parameters')];
  // Annotations and decorators may fix the signature.
  if (!name || !parameters || node.text.startsWith('@') || node.parent?.type === 'decorated_definition')
    return null;
  if (/\.\.\.|[(,]\s*\*/.test(parameters.text) || !isFileLocal(name, dialect)) return null;
  const mentions = findMentions(name.text, dialect.root).filter(({ id }) => id !== name.id);
  const calls = mentions.flatMap((each) => callOf(each) ?? []).filter((call) => isDirectCall(call, node));
  return calls.length > 0 && calls.length === mentions.length ? { node, name, parameters, calls } : null;
}

function isDirectCall(call: Syntax, fn: Syntax): boolean {
  const prefix = calleeText(call).slice(0, -nameOf(fn).length);
  const receiver = field(fn, 'receiver')?.text;
  if (receiver)
    return (
      receiver === field(scopeOf(call), 'receiver')?.text && receiver.startsWith(`(${prefix.slice(0, -1)} `)
    );
  const type = enclosingClass(fn);
  return type ? enclosingClass(call)?.id === type.id && /^(?:self\.|this\.)?$/.test(prefix) : prefix === '';
}

/** After Python's default or keyword arguments, the token has to be a keyword too. */
function addParameter({ parameters, calls }: LockFunction, token: string, dialect: Dialect): Edit[] {
  const hasDefaults = childrenOf(parameters).some(({ type }) => type.endsWith('default_parameter'));
  return [
    appendItem(parameters, `${hasDefaults ? '*, ' : ''}${dialect.tokenParameter(token)}`),
    ...calls.map((call) => {
      const isKeyword =
        hasDefaults ||
        argumentsOf(call).some(({ type }) => /^(?:keyword_argument|dictionary_splat)$/.test(type));
      return appendItem(call, isKeyword ? `${token}=${token}` : token);
    }),
  ];
}
