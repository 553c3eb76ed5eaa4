/** The code in other files that makes a finding what it is: the source of a token, key, TTL or script, or a helper's command. */
import { localSite, type Command, type Finding } from 'lockproof-engine';
import { ancestorsOf, childrenOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import type { FileLock } from '../../locks/index.ts';
import { unwrap } from '../../semantic/syntax/ast.ts';
import { targetOf, valuesOf } from '../../semantic/resolution/definitions.ts';
import { isInvocation, resultsOf } from '../../semantic/syntax/functions.ts';
import { IMPORTS } from '../../semantic/reach.ts';
import { isCondition, isEquality, readsOfReply, widenTest } from '../../semantic/flow/reply-uses.ts';
import { fileOf, findFile, locate, nodesIn, openProgram } from '../../semantic/sources.ts';
import { importOf, soleValueOf } from '../../semantic/resolution/values.ts';
import { distinct } from '../../support/groups.ts';
import type { Node } from '../../support/types.ts';
import type { OpenFile } from '../interfaces.ts';
import type { Location } from '../records/index.ts';

type Value = Command['args'][number];

export interface Cause extends Location {
  /** What the code supplies to the lock. */
  readonly part:
    | 'acquire'
    | 'comparison'
    | 'key'
    | 'releasedKey'
    | 'releasedValue'
    | 'result'
    | 'script'
    | 'token'
    | 'ttl';
}

interface Reported {
  readonly messageId: string;
  readonly node: Node;
  readonly lock?: FileLock | undefined;
  readonly finding?: Finding;
}

type FindCauses = (report: Reported, file: OpenFile) => readonly Node[];

const ofValue =
  (part: 'key' | 'value'): FindCauses =>
  ({ finding }) => {
    if (!finding) return [];
    const { acquire, [part]: value } = finding.keyState;
    const written = findFile(acquire.site)?.facts().commandOf.get(acquire.site);
    const own = part === 'key' ? written?.keys[0] : written?.value;
    const given = listArguments(acquire, (argument) => isPassedOnAs(argument, value));
    // The helpers below the outermost of these calls only pass the value on.
    return listSources(given.length > 0 ? given.slice(-1) : own ? [own] : []);
  };

/** True if an argument becomes the value as it is, as text or as JSON. */
function isPassedOnAs(argument: Value, value: Value): boolean {
  if (argument.id === value.id) return true;
  if (value.kind === 'constant')
    return (
      argument.kind === 'constant' &&
      typeof argument.value === 'string' &&
      value.value === JSON.stringify(argument.value)
    );
  const [only, another] =
    value.kind === 'template'
      ? value.parts
      : value.kind === 'unknown' && value.origin === 'computed'
        ? value.from
        : [];
  return !!only && !another && isPassedOnAs(argument, only);
}

/** A function that only returns a new token is not at fault if its caller keeps that. */
const ofSharing: FindCauses = ({ finding }) => {
  const origin = finding?.origin;
  if (!origin) return [];
  const holder = [origin, ...ancestorsOf(origin)].find(
    (node) => isFunction(node) || node.type === 'AssignmentExpression',
  );
  return finding.defect === 'sharedToken' && holder && isFunction(holder) ? [] : [origin];
};

const ofTtl: FindCauses = ({ lock }) => (lock?.ttl ? listSources([lock.ttl.site]) : []);

/** The helper that sends the SET, or else the source of the SET's options. */
const ofAcquire: FindCauses = ({ finding }, { path }) => {
  const site = finding?.keyState.acquire.site;
  if (!isInvocation(site)) return [];
  return findFile(site)?.path === path ? listSources(site.arguments.slice(2)) : [site];
};

/** A helper that is given the token and does not compare it. One that gets only the key, such as `cache.del(key)`, is not at fault. */
const ofIgnoredToken: FindCauses = ({ finding, node }, file) =>
  listCommandsAt(file, node)
    .filter(({ effects }) => effects.some(({ kind }) => kind !== 'read'))
    .filter((command) => listArguments(command, ({ id }) => id === finding?.keyState.value.id).length > 0)
    .map(({ site }) => site);

const ofScript: FindCauses = ({ node }, file) =>
  listCommandsAt(file, node).flatMap((command) =>
    listSources(
      listArguments(command, (value) => value.kind === 'constant' && value.value === command.script),
    ),
  );

/** The helper's SET, which gives the number its unit. */
const ofUnit: FindCauses = (report, file) => [
  ...ofTtl(report, file),
  ...(report.finding ? [report.finding.keyState.acquire.site] : []),
];

/** The result of an acquire helper whose caller tests it in vain, because a refusal is truthy or equals nothing that it expects. */
const ofResult: FindCauses = ({ finding }) => {
  if (!finding) return [];
  const call = localSite(finding.keyState.acquire);
  const refused = finding.faultTrace?.commands.find(({ callStack }) => callStack.includes(call));
  let activation = (refused ?? finding.keyState.acquire).activation;
  while (activation.caller && activation.site !== call) activation = activation.caller;
  const { fn, site, result, exit } = activation;
  if (call.type !== 'CallExpression' || site !== call || !fn) return [];
  const value = result?.kind === 'promise' ? result.value : result;
  const isFalsy = value?.kind === 'reply' || (value?.kind === 'constant' && !value.value);
  const isMisread = (read: Node): boolean =>
    isEquality(read.parent) ||
    (!isFalsy && (read.parent?.type === 'MemberExpression' || isCondition(widenTest(read).node)));
  return readsOfReply(call).some(isMisread) ? [exit ?? fn] : [];
};

/** The commands of the helpers that change the key which they are given. */
const ofChangedKey: FindCauses = ({ finding }, { path }) =>
  (finding?.baselineTrace.commands ?? [])
    .filter((command) =>
      command.effects.some(
        ({ kind, key }) =>
          (kind === 'acquire' || kind === 'miss') &&
          !listArguments(command, ({ id }) => id === key.id).some((node) => findFile(node)?.path === path),
      ),
    )
    .map(({ site }) => site);

const ofComparedValues: FindCauses = ({ finding }) =>
  [finding?.values?.compared, finding?.values?.stored].filter((node) => !!node);

/** By message id. The other findings are about the reported file's own code. */
const CAUSES: Readonly<Partial<Record<string, readonly [Cause['part'], FindCauses]>>> = {
  acquireWithoutToken: ['token', ofValue('value')],
  blindDelete: ['comparison', ofIgnoredToken],
  blindRenew: ['comparison', ofIgnoredToken],
  builtKey: ['script', ofScript],
  businessValue: ['token', ofValue('value')],
  cannotFail: ['result', ofResult],
  compareInClient: ['comparison', ofIgnoredToken],
  compareThenRenew: ['comparison', ofIgnoredToken],
  fixedValue: ['token', ofValue('value')],
  invertedReply: ['result', ofResult],
  lostRelease: ['token', ofSharing],
  missingArgument: ['script', ofScript],
  missingExpiry: ['acquire', ofAcquire],
  nonAtomicExpiry: ['acquire', ofAcquire],
  otherKeyReleased: ['releasedKey', ofChangedKey],
  otherValueCompared: ['releasedValue', ofComparedValues],
  privateKey: ['key', ofValue('key')],
  setWithoutNx: ['acquire', ofAcquire],
  sharedSlot: ['token', ofSharing],
  sharedToken: ['token', ofSharing],
  syntax: ['script', ofScript],
  tooLong: ['ttl', ofTtl],
  tooShort: ['ttl', ofTtl],
  uncheckedAcquire: ['result', ofResult],
  undefinedVariable: ['script', ofScript],
  unguardedScript: ['script', ofScript],
  waitExceedsTtl: ['ttl', ofTtl],
  weakToken: ['token', ofValue('value')],
  wrongUnit: ['ttl', ofUnit],
};

/** At most one place in each other file. */
export function listCauses(file: OpenFile, report: Reported): Cause[] {
  const row = CAUSES[report.messageId];
  if (!row) return [];
  const [part, findCauses] = row;
  const places = findCauses(report, file).flatMap((node) => locate(node) ?? []);
  return distinct(places, ({ path }) => path).flatMap((place) =>
    place.path === file.path ? [] : { ...place, part },
  );
}

const listCommandsAt = (file: OpenFile, call: Node): Command[] =>
  file
    .locks()
    .analysis.traces.flatMap(({ commands }) => commands)
    .filter(({ callStack }) => callStack.includes(call));

/** The arguments that carry a value to a command, in every call on its stack. */
function listArguments({ site, written, activation }: Command, isWanted: (value: Value) => boolean): Node[] {
  const calls: { site: Node | null; args: readonly Value[] }[] = [{ site, args: written }];
  for (let at = activation; at.caller; at = at.caller) calls.push(at);
  return calls.flatMap(({ site: call, args }) =>
    call && isInvocation(call)
      ? args.flatMap((value, index) => (isWanted(value) ? (call.arguments[index] ?? []) : []))
      : [],
  );
}

/** The literals among some expressions, and the constants and function results that they are computed from, nearest first. */
function listSources(expressions: readonly Node[]): Node[] {
  const sources = expressions.filter(({ type }) => type === 'Literal');
  const parts = new Set(expressions.filter(findFile));
  for (const part of parts) {
    const node = unwrap(part);
    const isName = node.type === 'Identifier' || node.type === 'MemberExpression';
    const callee = node.type === 'CallExpression' ? targetOf(node.callee, IMPORTS) : null;
    const found = callee
      ? resultsOf(callee)
      : isName
        ? listValuesOf(node).filter((one) => !isFunction(one))
        : [];
    sources.push(...found);
    for (const next of [...found, ...(isName || isFunction(node) ? [] : childrenOf(node))]) parts.add(next);
  }
  return sources;
}

function listValuesOf(name: Node): Node[] {
  const local = soleValueOf(name);
  if (local) return [local];
  const imported = importOf(name);
  if (!imported) return [];
  const known = valuesOf(name, IMPORTS).flatMap(({ kind, node }) =>
    kind === 'module' || kind === 'instance' ? [] : (node ?? []),
  );
  if (known.length > 0) return known;
  // A value such as `process.pid` has no definition, so its constant stands for it.
  const { path, project } = fileOf(name);
  const module = project.resolve(path, imported.module);
  const program = module === null ? null : openProgram(name, module);
  return (program ? nodesIn(program) : []).flatMap((node) =>
    node.type === 'VariableDeclarator' && propertyName(node.id) === imported.member ? (node.init ?? []) : [],
  );
}
