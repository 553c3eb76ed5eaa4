/** The steps that give a lock a new value: where it is stored, and where the old one was compared. */
import { isTokenDefect } from 'lockproof-engine';
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { functionOf, objectProperty, unwrap } from '../../semantic/syntax/ast.js';
import { argumentFor, inputOf, type Input } from '../../semantic/syntax/inputs.js';
import { isLogCall } from '../../semantic/effects/logging.js';
import { findPreferredRead, findTokenBranch } from '../../semantic/redis/optional-token.js';
import { callersOf } from '../../semantic/resolution/references.js';
import { isEquality } from '../../semantic/flow/reply-uses.js';
import { sourceOf, spanOf, textOf } from '../../semantic/sources.js';
import { includesString } from '../../semantic/types/infer.js';
import { bindingOf, isReassigned, readsOf, readsOfName } from '../../semantic/syntax/variables.js';
import { overlaps } from '../../support/spans.js';
import type { Node } from '../../support/types.js';
import { listCalls, type OwnerRoute } from './owner.js';
import { listValueUses, type ValueUse } from './replies.js';
import { findRecord, type LockSites, type Site } from './sites.js';
import { giveUp, type Step } from './step.js';
import { homeOf, insert, isSpelledAlike, replace, rewrite } from './syntax.js';
import { STEPS } from './texts.js';
import type { StepWriter } from './writer.js';

/** A weak token in a local variable already reaches its commands, so only its maker changes. False if the variable is more than a token. */
export function replaceWeakValue(writer: StepWriter, { stored, ways }: LockSites): boolean {
  const { messageIds, uses } = writer.subject;
  if (!messageIds.includes('weakToken') || uses.some(({ role }) => role === 'readValue')) return false;
  const isTokenUse = (read: Node): boolean =>
    stored.some((node) => contains(node, read)) ||
    isEquality(read.parent) ||
    ancestorsOf(read).some(
      (outer) => outer.type === 'ReturnStatement' || isLogCall(outer) || ways().later.includes(outer),
    );
  const declarations = stored.flatMap((node) => {
    const variable = bindingOf(unwrap(node));
    const reads = variable && !isReassigned(variable) ? readsOf(variable) : [];
    const declarator = reads.length > 1 && reads.every(isTokenUse) ? variable?.defs[0]?.node : null;
    if (declarator?.type !== 'VariableDeclarator' || declarator.id.type !== 'Identifier') return [];
    return declarator.init && functionOf(declarator)
      ? { whole: declarator.parent, init: declarator.init }
      : [];
  });
  if (stored.length === 0 || declarations.length < stored.length) return false;
  for (const { whole, init } of declarations)
    writer.write(rewrite(whole, replace(init, writer.randomToken(init))), STEPS.replaceValue);
  return true;
}

/** The parameter that an operand is whenever a caller passes one. */
function findParameter(operand: Node): { input: Input; read: Node } | null {
  const read = findPreferredRead(operand);
  const input = read && inputOf(read);
  return read && input?.option === null && listCalls(input.fn).length > 0 ? { input, read } : null;
}

/** Returns the name that replaces the acquire's value. Null if the value gets the token in another way. */
export function prepareValue(route: OwnerRoute, acquire: Site): string | null {
  const { passed, own, record } = acquire;
  // With the option GET, the reply is the holder's value.
  if (record.name === 'set' && listValueUses(own).some(({ operand }) => isSpelledAlike(operand, passed)))
    giveUp('a reply that is compared with the value');
  if (!record.stored?.isRecord) return passed && storeInCallers(route, passed) ? null : route.create(own);
  const object = findRecord(acquire);
  if (!object || homeOf(object) !== homeOf(own)) giveUp('a record that is built elsewhere');
  const [token, field] = [route.create(object), objectProperty(object, 'token')];
  const last = object.properties.at(-1) ?? giveUp('an empty record');
  if (field && field.value.type !== 'Literal') giveUp('a field that other code may compare');
  const property = token === 'token' ? token : `token: ${token}`;
  const change = field ? replace(field.value, token) : insert(object, last.range[1], `, ${property}`);
  route.writer.write(rewrite(object, change), STEPS.addField);
  return null;
}

/** Stores a new value in an acquire that is otherwise right. */
export function storeValue(route: OwnerRoute, acquire: Site): void {
  const { passed, own, record } = acquire;
  const owner = prepareValue(route, acquire);
  if (!owner) return;
  if (passed) route.writer.write(rewrite(own, replace(passed, owner)), STEPS.storeToken, { owner });
  else route.writer.say(record.isScript ? STEPS.storeInScript : giveUp('no value'), [record], { owner });
}

/** A helper that takes its value as a parameter is right, as after `--fix`. Only the calls that pass none, or a wrong one, change. */
export function storeInCallers(route: OwnerRoute, operand: Node): boolean {
  const { findings, mayBeCompared } = route.writer.subject;
  const { input, read } = findParameter(operand) ?? {};
  const variable = read && bindingOf(unwrap(read));
  const type = variable?.identifiers[0]?.typeAnnotation?.typeAnnotation;
  const isOnlyStored = !!variable && readsOf(variable).length === 1 && (!type || includesString(type));
  const isToken = mayBeCompared || findings.some(({ written }) => written?.isFallback);
  if (!input || !(isToken || isOnlyStored)) return false;
  route.supply(input, 'create', (call, argument) => {
    const isWrong = findings.some((one) => isTokenDefect(one.messageId) && overlaps(one, spanOf(call)));
    if (storeInCallers(route, argument) || (isToken && !isWrong)) return;
    const owner = route.create(call);
    route.writer.write(rewrite(call, replace(argument, owner)), STEPS.storeToken, { owner });
  });
  return true;
}

/** Makes the lock's own checks compare the new value. Gives up if another use needs the old one. */
export function updateChecks(route: OwnerRoute, { later, stored }: LockSites, uses: ValueUse[]): void {
  const { lifetime } = route.writer.subject;
  for (const { node, comparison, operand } of uses) {
    const isOfLeader = lifetime === 'leadership' && stored.some((one) => isSpelledAlike(one, operand));
    const isBeside = later.some(
      ({ own }) => sourceOf(own) === sourceOf(node) && homeOf(own) === homeOf(node),
    );
    if (!comparison || !operand || !(isOfLeader || isBeside)) giveUp('other code reads the value');
    compareNewValue(route, comparison, operand);
  }
}

/** The steps in words, for a lock whose old value has uses that allow no code. */
export function describeReaders({ acquires, later }: LockSites, uses: readonly ValueUse[]): Step[] {
  if (uses.length === 0) return [];
  // A run may not reach every comparison, so the other uses of the stored variable count too.
  const others = acquires.flatMap(({ own, key, passed }) => {
    const hasKey = (call: Node | undefined): boolean =>
      call !== own &&
      call?.type === 'CallExpression' &&
      call.arguments.some((one) => isSpelledAlike(one, key));
    return readsOfName(passed).filter(({ parent }) => isEquality(parent) || hasKey(parent));
  });
  const comparisons = uses.flatMap(({ comparison }) => comparison ?? []);
  return [
    { text: STEPS.keepPrefix, places: acquires.map(({ own }) => own) },
    { text: STEPS.compareWhole, places: [...comparisons, ...later.map(({ own }) => own), ...others] },
    { text: STEPS.readPrefix, places: uses.flatMap(({ comparison, node }) => (comparison ? [] : node)) },
    { text: STEPS.findOthers },
  ];
}

/** Gives a token to each call that gets into a helper's branch for calls without one. */
export function supplyFallback(route: OwnerRoute, { call }: Site): void {
  const { input } = findTokenBranch(call) ?? {};
  if (!input) return;
  const { calls, possible } = callersOf(input.fn);
  if (input.option === null) route.supply(input, 'bring');
  else route.open.push(...calls.filter((caller) => typeof argumentFor(input, caller) === 'string'));
  route.open.push(...possible);
}

/** Replaces the operand of a comparison or of a script. If that is a parameter, its callers change instead. */
export function compareNewValue(route: OwnerRoute, place: Node, operand: Node): void {
  const { writer } = route;
  const { input } = findParameter(operand) ?? {};
  if (input && !route.findDeclared(place)) {
    route.supply(input, 'bring', (call, argument) => {
      if (route.reaches(call) || writer.subject.lifetime === 'hold') compareNewValue(route, call, argument);
    });
    return;
  }
  const owner = route.bring(place);
  if (!owner) route.open.push(place);
  else if (owner !== textOf(operand))
    writer.write(rewrite(place, replace(operand, owner)), STEPS.compareToken, { owner });
}
