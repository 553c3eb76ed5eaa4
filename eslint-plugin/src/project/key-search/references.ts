/** The calls in one file that receive a key, as plain data. Each is a use of the lock, or a gap if no command explains it. */
import { deletesOnlyOtherKeys, likenessOf, readKey } from 'lockproof-engine';
import { commandSpec } from 'lockproof-engine/commands';
import { literalPartsOf } from 'lockproof-engine/key-patterns';
import { outlineScript } from 'lockproof-engine/lua';
import { markRead } from 'lockproof-engine/reads';
import { isForcedName } from 'lockproof-engine/vocabulary';
import type { TracedCommand } from '../../locks/index.ts';
import { bindingOf, isReassigned } from '../../semantic/syntax/variables.ts';
import { addTo } from '../../support/groups.ts';
import { fileOf, type SourceFile } from '../../semantic/sources.ts';
import { isCommandOnMemoryStore } from '../../semantic/redis/memory-stores.ts';
import { calleeName, unwrap } from '../../semantic/syntax/ast.ts';
import { commandName, type RedisCommand } from '../../semantic/redis/commands.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import type { CallExpression, Node, Variable } from '../../support/types.ts';
import { attempt } from '../../workspace/errors.ts';
import { stored } from '../../workspace/stored.ts';
import { isHarmlessCall } from './escapes.ts';
import { createUse, describeUses, patternOfKey } from '../records/uses.ts';
import { listKeyImports } from './files.ts';
import { listFollowedCalls } from '../helpers/uses.ts';
import type { Model } from '../interfaces.ts';
import { LineMap } from '../../frontends/parse/lines.ts';
import type { Gap, Role, Use } from '../records/index.ts';
import { createGap } from '../records/texts.ts';
import { roleOfCommand } from '../../semantic/redis/roles.ts';
import { targetOf } from '../../semantic/resolution/definitions.ts';
import { resultsOf } from '../../semantic/syntax/functions.ts';
import { FILE, type Reach } from '../../semantic/reach.ts';
import { evaluateString, keyPatternOf } from '../../semantic/strings/evaluate.ts';
import { isSentForOtherKeys } from '../../semantic/strings/passed-keys.ts';
import { findListParameter, findMappedList } from '../../semantic/flow/key-lists.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import { matching } from '../../workspace/text-facts.ts';
import { findBodyAround } from '../../frontends/parse/observed.ts';

/** By key pattern. */
type References = Map<string, (Use | Gap)[]>;

export const findReferences = stored(
  'references',
  (model: Model, path: string, pattern: string): readonly (Use | Gap)[] => {
    const imports = listKeyImports(model, path, pattern);
    const references = model.store('fixed', ['references of file', ...imports].join('\n'), path, () => {
      const file = model.parse(path);
      return file instanceof Error ? file : attempt(() => listReferences(model, file, imports));
    });
    if (references instanceof Map) return references.get(pattern) ?? [];
    const text = model.readCode(path);
    const offset = Math.max(text.indexOf(literalPartsOf(pattern)[0] ?? ''), 0);
    const location = new LineMap(text).locate(path, [offset, offset]);
    return [createGap('keyMentioned', location, model.settingsFor(path).language)];
  },
);

const MAY_RE_EXPORT = matching(/\bexport\s*(?:\*|\{[^}]*\}\s*from)|[:=.]\s*require\(['"]\./);

/** What a file's analysis saw. As plain data it outlives the traces, so the file is not analysed again for another key. */
const listTracedUses = stored('traced', (model: Model, path: string): [string, Use[]][] => {
  const file = model.files.mayContainLock(path) ? model.open(path) : null;
  if (!file) return [];
  const { commands, analysis } = file.locks();
  const held = Map.groupBy(
    analysis.locks.map(({ keyState }) => keyState),
    ({ key }) => likenessOf(readKey(key).pattern),
  );
  // A store's own record stands for every key with its prefix, but a delete that only a cache calls is no use of it.
  const isOfCache = ({ command, effect, trace }: TracedCommand): boolean =>
    deletesOnlyOtherKeys(command, held.get(likenessOf(readKey(effect.key).pattern)) ?? [], trace.context);
  return [
    ...Map.groupBy(
      commands.filter((one) => !isOfCache(one)),
      patternOfKey,
    ),
  ].flatMap(([pattern, sent]): [string, Use[]][] =>
    pattern === null ? [] : [[pattern, describeUses(file, sent)]],
  );
});

function listReferences(model: Model, file: SourceFile, imports: readonly string[]): References {
  const traced = listTracedUses(model, file.path);
  const tracedCalls = new Set(listFollowedCalls(model, file.path).map(({ range }) => range.join()));
  const references: References = new Map(traced.map(([pattern, uses]) => [pattern, [...uses]]));
  // Parsing every import that an argument comes from would cost more than the analysis.
  const opens = (path: string): boolean =>
    imports.includes(path) || model.workspace.index.passes(path, MAY_RE_EXPORT);
  const reach = imports.length > 0 ? { ...FILE, opens } : FILE;
  const evaluate = (node: Node): string => keyPatternOf(evaluateString(node, [], reach));
  const describe = (call: CallExpression): [pattern: string, Use | Gap][] => {
    if (tracedCalls.has(call.range.join()) || isHarmlessCall(call)) return [];
    const command = file.facts().commandOf.get(call);
    return call.arguments.flatMap(flattenArgument).flatMap((argument) => {
      const pattern = evaluate(keyYieldedBy(argument, reach));
      if (!/\p{L}/u.test(pattern) || evaluate(call) === pattern || isInListDeleteOfCache(call)) return [];
      if (isCommandOnMemoryStore(call)) return [];
      return describeCall(call, command?.keys.includes(argument) ? command : null)
        .filter(() => !command || !comparesTracedToken(command, tracedCalls))
        .map((each): [string, Use | Gap] => [pattern, each]);
    });
  };
  // Each function's share is stored by itself, so that an edit repeats only that of the edited one.
  const describeBody = (body: string, calls: readonly CallExpression[]): [string, Use | Gap][] =>
    model.store('movable', ['references in', body, ...imports].join('\n'), file.path, () => {
      model.parse(file.path);
      markRead(body);
      listTracedUses(model, file.path);
      listFollowedCalls(model, file.path);
      return calls.flatMap(describe);
    });
  for (const [part, calls] of Map.groupBy(file.facts().calls, (call) => findBodyAround(call) ?? call))
    for (const [pattern, each] of typeof part === 'string' ? describeBody(part, calls) : describe(part))
      addTo(references, pattern, each);
  return references;
}

/** True within a store's DEL of a list, such as `del(keys.map(addPrefix))`, that only a cache calls. No run has a list of keys for it. */
function isInListDeleteOfCache(call: CallExpression): boolean {
  const { commands } = fileOf(call).facts();
  const own = commands.find(({ op, call: sent, keys: [key] }) => {
    return (
      op === 'del' && key && (sent === call ? findListParameter(key) : findMappedList(key)?.map === call)
    );
  });
  const acquires = commands.filter(({ options }) => options.nx);
  return !!own && acquires.length > 0 && acquires.every((one) => isSentForOtherKeys([own.call], [one.call]));
}

/**
 * True for an atomic release or renewal whose token is the constant that a traced command stores or compares. It needs no run of
 * its own.
 */
function comparesTracedToken(command: RedisCommand, traced: ReadonlySet<string>): boolean {
  const variable = findComparedVariable(command);
  const hasToken = (other: RedisCommand): boolean =>
    (other.value ? bindingOf(other.value) : findComparedVariable(other)) === variable;
  return (
    !!variable &&
    !isReassigned(variable) &&
    fileOf(command.call)
      .facts()
      .commands.some((other) => hasToken(other) && traced.has(other.call.range.join()))
  );
}

function findComparedVariable({ op, call, args, script }: RedisCommand): Variable | null {
  const position = script && outlineScript(script.text)?.comparedArgument;
  const token =
    op === 'releaseLease' || op === 'renewLease' ? call.arguments[2] : position && args[position - 1];
  return token ? bindingOf(token) : null;
}

/** For `ids.map(keyOf)` and for a function, the expression that builds each key. */
function keyYieldedBy(argument: Node, reach: Reach): Node {
  const node = resolve(argument);
  const builder = node.type === 'CallExpression' && calleeName(node) === 'map' ? node.arguments[0] : argument;
  const fn = builder && targetOf(builder, reach);
  const [result, ...others] = fn ? resultsOf(fn) : [];
  return result && others.length === 0 ? result : argument;
}

function flattenArgument(argument: Node | null): Node[] {
  if (!argument) return [];
  const node = unwrap(argument);
  if (node.type === 'ArrayExpression') return node.elements.flatMap(flattenArgument);
  if (node.type === 'ObjectExpression') return node.properties.flatMap(flattenArgument);
  if (node.type === 'SpreadElement') return flattenArgument(node.argument);
  return node.type === 'Property' ? flattenArgument(node.value) : [argument];
}

/** Roles that cannot break a lock by accident, so they need no checker. */
const SAFE_ROLES: ReadonlySet<Role> = new Set(['forceRelease', 'readValue', 'testExists']);

function describeCall(call: CallExpression, command: RedisCommand | null): (Use | Gap)[] {
  const { settings } = fileOf(call);
  const role = roleFromSyntax(call, command);
  const use = createUse(call, role ?? 'unknown');
  if (!use) return [];
  if (role === null) return [createGap('keyEscapes', use, settings.language)];
  return SAFE_ROLES.has(role) ? [use] : [use, createGap('commandNotReached', use, settings.language)];
}

/** Null if the call is not a known command. */
function roleFromSyntax(call: CallExpression, command: RedisCommand | null): Role | null {
  if (!command) return commandSpec(commandName(calleeName(call) ?? ''))?.kind === 'ttl' ? 'testExists' : null;
  if (command.op === 'del' && placeOf(call).names.some(isForcedName)) return 'forceRelease';
  return roleOfCommand(command);
}
