/**
 * Declares the tokens of a move, widens its helpers, and passes each token down. An optional token leaves every other caller as it was.
 *
 *     async function lock(key) {                    async function lock(key, token = '1') {
 *       return redis.set(key, '1', …);                return redis.set(key, token, …);
 *     }                                             }
 *                                                   const token = randomUUID();
 *     if (await lock(key)) await unlock(key);       if (await lock(key, token)) await unlock(key, token);
 */
import { tracked } from 'lockproof-engine/caches';
import { propertyName } from 'lockproof-engine/syntax';
import { calledOn, membersOf, stringValue } from '../../../../semantic/syntax/ast.ts';
import { parametersOf } from '../../../../semantic/syntax/functions.ts';
import { inputOf, isSameInput, type Input } from '../../../../semantic/syntax/inputs.ts';
import { findPreferredRead } from '../../../../semantic/redis/optional-token.ts';
import { isTypeScript, textOf } from '../../../../semantic/sources.ts';
import type { CallExpression, Node } from '../../../../support/types.ts';
import { tag, type DraftEdit } from '../../../draft/index.ts';
import { existingRef, stringRef, type TokenRef } from '../../command/token-ref.ts';
import { skipRefusedCallers } from '../../command/write/held.ts';
import type { Shape } from '../../../../project/description/shapes.ts';
import {
  allowRequiredAt,
  documentParameter,
  insertParameter,
  type Declaration,
} from '../../text/parameters.ts';
import {
  append,
  insertAfter,
  insertArgument,
  insertIntoList,
  operandText,
  replace,
  replaceOperand,
} from '../../text/edits.ts';
import { tokenNamesAt, writeDeclaration } from '../declaration.ts';
import { TokenPlan } from '../plan.ts';
import { bindResult } from '../result-binding.ts';
import { addMarker } from '../tighten/marker.ts';
import { writeReordering } from '../tighten/reorder.ts';
import { writeTightening } from '../tighten/write.ts';
import type { Move, Step, TokenSource } from './match.ts';
import { listShiftedArguments } from './shifted-arguments.ts';
import { findFreedName, writeSlotChange } from './slots.ts';
import type { TokenBinding } from './starts.ts';
import { OPTION, type Widening } from './widening.ts';

/**
 * Returns a plan with the edits, and with the token of each command that has yet to be rewritten.
 * @param leavesOldValue true if the helper keeps its own value for other callers
 */
export function writeMove(move: Move, { leavesOldValue = false } = {}): TokenPlan {
  const plan = new TokenPlan();
  if (move.steps.some(({ site }) => site.inner ?? site.partners.length === 0)) plan.move = move;
  const { steps, widenings, tightenings = [], refused = [], doubts = [] } = move;
  const nameToken = createNamer(plan, move, leavesOldValue);
  // The requests choose their names first, so that a helper inside one does not hide it.
  for (const { from } of steps) if (from.kind !== 'widening') nameToken(from);
  const declared = new Set<Declaration>();
  const edits = widenings.flatMap((widening) => widen(plan, move, widening, nameToken(widening), declared));
  const reordered = tightenings.flatMap((one) => ('position' in one ? listPasses(one, move) : []));
  const tokens = new Map(reordered.map(({ site, from }) => [site.call, nameToken(from)]));
  for (const step of steps.filter((one) => !reordered.includes(one))) {
    const token = nameToken(step.from);
    if (step.kind === 'pass') edits.push(passInput(step.site.call, step.input, token));
    else if (step.kind === 'replace') edits.push(...writeOperand(step.operand, token, step.from, move));
    else plan.refs.set(step.site.use, referTo(step, token, move));
  }
  edits.push(
    ...(move.slot ? writeSlotChange(move.slot, plan, steps) : []),
    ...tightenings.flatMap((one) =>
      'position' in one ? writeReordering(one, tokens) : writeTightening(one),
    ),
  );
  plan.edits.push(
    ...tag({ kind: 'passToken', sites: steps.flatMap(({ site }) => (site.inner ? site : [])) }, edits),
    ...tag('recordLoss', skipRefusedCallers(refused, plan.names)),
  );
  plan.removed = move.slot?.removed ?? [];
  plan.caveats.push(...doubts, ...listShiftedArguments(steps));
  plan.extendsRecord ||= !!move.extendsRecord;
  return plan;
}

/** The returned function gives the code that reads a token. Its first call for a source writes the declaration. */
function createNamer(
  plan: TokenPlan,
  { slot }: Move,
  leavesOldValue: boolean,
): (source: TokenSource) => string {
  const bind = tracked((binding: TokenBinding) => binding.holder?.name ?? bindResult(plan, binding));
  return tracked((source: TokenSource): string => {
    switch (source.kind) {
      case 'kept':
      case 'new':
        return writeDeclaration(plan, source, !leavesOldValue);
      case 'returned':
        return bind(source.binding);
      case 'owner':
        return source.text;
      case 'existing':
        return source.read ? existingRef(source.read, source.read).text : '';
      case 'widening':
        return source.options?.pattern.type === 'Identifier'
          ? `${source.options.pattern.name}.${OPTION}`
          : (source.option ??
              (slot && findFreedName(slot, source.fn)) ??
              plan.names.declare(source.fn, ...namesOf(source)));
    }
  });
}

const namesOf = ({ owner, fn }: Widening): [string, string] => (owner ? [owner, 'owner'] : tokenNamesAt(fn));

/** True if a token may be null, as it is after a refusal. */
export function isNullable(source: TokenSource, move: Move, seen = new Set<TokenSource>()): boolean {
  if (source.kind === 'returned') return source.isNullable;
  if (source.kind === 'kept') return existingRef(source.value, source.value).isNullable;
  if (source.kind !== 'widening' || seen.has(source)) return false;
  seen.add(source);
  return listPasses(source, move).some(({ from }) => isNullable(from, move, seen));
}

export const listPasses = ({ fn }: Input, { steps }: Move): Step[] =>
  steps.filter(({ site }) => site.inner?.helper?.fn === fn);

/** True if a value is already the input that holds the token, perhaps with a fallback. */
const readsToken = (value: Node, from: TokenSource): boolean =>
  from.kind === 'existing' && isSameInput(from, inputOf(findPreferredRead(value) ?? value));

function referTo({ site: { use, call }, from }: Step, token: string, move: Move): TokenRef {
  if (from.kind === 'kept') return existingRef(from.value, from.value);
  if (from.kind !== 'existing')
    return {
      ...stringRef(token, isNullable(from, move)),
      isOptional: from.kind === 'widening' && !from.isRequired,
    };
  const value = use.value && readsToken(use.value, from) ? use.value : null;
  const ref = existingRef(value ?? from.read ?? call, call);
  return move.tightenings?.some((one) => isSameInput(one, from)) ? stringRef(ref.text) : ref;
}

function writeOperand(operand: Node, token: string, from: TokenSource, { steps }: Move): DraftEdit[] {
  if (readsToken(operand, from)) return [];
  const isOptional = from.kind === 'widening' && !from.isRequired && !findSoleFallback(from, steps);
  return [
    isOptional ? replaceOperand(operand, `${token} ?? ${operandText(operand)}`) : replace(operand, token),
  ];
}

/** Arguments that the call leaves out before the token become `undefined`. */
function passInput(call: CallExpression, { index, option }: Input, token: string): DraftEdit {
  const property = option === token ? token : `${option ?? ''}: ${token}`;
  const options = option === null ? undefined : call.arguments[index];
  if (options?.type === 'ObjectExpression')
    return options.properties.length > 0
      ? insertIntoList(options.properties, Infinity, property)
      : replace(options, `{ ${property} }`);
  const skipped = Array.from({ length: index - call.arguments.length }, () => 'undefined');
  return insertArgument(call, index, [...skipped, option === null ? token : `{ ${property} }`].join(', '));
}

/** The string literal that the token replaces, if it does nothing else in its function. That reads best as its default. */
function findSoleFallback(widening: Widening, steps: readonly Step[]): string | undefined {
  const [only, ...others] = new Set(
    steps
      .filter(({ from }) => from === widening)
      .map((step) =>
        step.kind === 'replace' && stringValue(step.operand) !== null ? textOf(step.operand) : undefined,
      ),
  );
  return widening.isRequired || widening.options?.pattern.type === 'Identifier' || others.length > 0
    ? undefined
    : only;
}

/** @param declared the declarations that have the parameter already, from another implementation */
function widen(
  plan: TokenPlan,
  move: Move,
  widening: Widening,
  name: string,
  declared: Set<Declaration>,
): DraftEdit[] {
  const { fn, index, options, signatures, callbacks = [], isRequired } = widening;
  const fallback = findSoleFallback(widening, move.steps);
  const withDefault = fallback && `${name} = ${fallback}`;
  const marker = isRequired ? [] : addMarker(fn, widening.option ?? name);
  if (options) {
    const { pattern, type } = options;
    const isCopied = listPasses(widening, move).some(({ from }) => from.kind === 'widening');
    return [
      ...marker,
      ...(pattern.type === 'ObjectPattern'
        ? [insertIntoList(pattern.properties, Infinity, withDefault ?? name)]
        : []),
      ...addTokenMember(type, isCopied),
    ];
  }
  const type = isNullable(widening, move) ? 'string | null' : 'string';
  const declarations = [fn, ...signatures].filter((one) => !declared.has(one));
  for (const one of declarations) declared.add(one);
  return [
    ...marker,
    ...declarations.flatMap((one) => {
      const position = index + one.params.length - parametersOf(one).length;
      const typed = isTypeScript(one) ? `${name}${isRequired ? '' : '?'}: ${type}` : name;
      return [
        ...(isRequired ? allowRequiredAt(one, index) : []),
        ...insertParameter(one, one === fn ? (withDefault ?? typed) : typed, position),
        ...documentParameter(one, isRequired || isTypeScript(fn) ? name : `[${name}]`, {
          type,
          position,
          holds: widening.owner ? 'owner' : 'token',
        }),
      ];
    }),
    ...callbacks.map((callback) => {
      const item = plan.names.declare(callback, 'key', 'item');
      const callee = callback.type === 'CallExpression' ? (calledOn(callback) ?? callback) : callback;
      return replace(callback, `(${item}) => ${textOf(callee)}(${item})`);
    }),
  ];
}

/**
 * Adds `token?: string` to a type, in the style of its last member.
 * @param isCopied true if another optional token is assigned to it, which `exactOptionalPropertyTypes` would reject
 */
export function addTokenMember(type: Shape | null, isCopied: boolean, name = OPTION): DraftEdit[] {
  const members = type ? membersOf(type) : [];
  const last = members.at(-1);
  if (!type || !last || members.some((member) => 'key' in member && propertyName(member.key) === name))
    return [];
  const separator = /[,;]?$/.exec(textOf(last))?.[0] ?? '';
  const member = `${'readonly' in last && last.readonly ? 'readonly ' : ''}${name}?: string${isCopied ? ' | undefined' : ''}${separator}`;
  return [
    last.loc.start.line > type.loc.start.line
      ? insertAfter(last, member)
      : append(last, `${separator ? '' : ';'} ${member}`),
  ];
}
