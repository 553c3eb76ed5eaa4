/**
 * Carries the token in the handle that a helper returns, so that no caller changes. A handle without one is released as before.
 *
 *     await redis.set(key, '1', …);        const token = randomUUID();
 *     return { key };                      await redis.set(key, token, …);
 *                                          return { key, token };
 */
import { contains, propertyName } from 'lockproof-engine/syntax';
import { listPatterns } from '../../../../project/key-search/spellings.js';
import { objectProperty } from '../../../../semantic/ast.js';
import { replyNode } from '../../../../semantic/commands.js';
import { signaturesOf } from '../../../../semantic/contracts.js';
import { valuesOf } from '../../../../semantic/definitions.js';
import {
  activationOf,
  isInvocation,
  parametersOf,
  resultsOf,
  type Invocation,
} from '../../../../semantic/functions.js';
import { findPreferredRead, findTokenBranch } from '../../../../semantic/optional-token.js';
import { WITH_TESTS } from '../../../../semantic/reach.js';
import { callersOf } from '../../../../semantic/references.js';
import { holderOf, outcomeAt, readsOfReply, testsPresence } from '../../../../semantic/reply-uses.js';
import { fileOf, isTypeScript, nodesIn, projectOf, spanOf } from '../../../../semantic/sources.js';
import { statementOf, statementsIn } from '../../../../semantic/statements.js';
import { bindingOf } from '../../../../semantic/variables.js';
import { matchesGlob } from '../../../../support/regexp.js';
import type { Node, TSESTree } from '../../../../support/types.js';
import { isPublished } from '../../../../workspace/manifests.js';
import type { Caveat, DraftEdit } from '../../../plan/draft.js';
import { insertIntoList, prepend, replace } from '../../text/edits.js';
import { traceValue, type Flow } from '../../../../semantic/trace.js';
import { inputOf } from '../../../../semantic/inputs.js';
import { serialisedOperandOf } from '../../../../project/description/uses/generic-wrappers.js';
import type { CommandForm } from '../../command/match/command.js';
import { matchDeclaration, TOKEN_NAMES, writeDeclaration, type TokenDeclaration } from '../declaration.js';
import { receivesHandle } from '../../../../project/description/sites/same-key.js';
import { chainOf, isAcquire, type Site } from '../../../../project/description/sites/index.js';
import { assertTakesToken } from '../../command/stored-value.js';
import { stringRef, type TokenPlan } from '../plan.js';
import { writeCommand } from '../../command/write/command.js';
import { matchBlindCommand } from './one-request.js';
import type { LockRequest } from '../../../../project/description/request.js';
import { listOutcomes } from './result.js';
import { addTokenBranch } from './token-branch.js';
import { findOwnShape, type Shape } from '../../signature/shapes.js';
import { OPTION } from './widening.js';
import { addTokenMember } from './write.js';

export interface HandleRoute {
  /** The command that acquires, and the value that it stores. */
  readonly acquire: Site;
  readonly value: Node;
  readonly declaration: TokenDeclaration;
  /** The handles that the acquire's function returns. */
  readonly handles: readonly TSESTree.ObjectExpression[];
  /** The handles that a caller builds right after the statement in which it drops the helper's own. */
  readonly copies: readonly { readonly statement: Node; readonly handle: TSESTree.ObjectExpression }[];
  /** The blind commands, each with the parameter that gets the handle. */
  readonly commands: readonly {
    readonly site: Site;
    readonly form: CommandForm;
    readonly isOptional: boolean;
    readonly parameter: TSESTree.Identifier;
  }[];
  readonly types: readonly Shape[];
  readonly doubts: readonly Caveat[];
}

/** Null unless each release and renewal of the request takes its key from the object that the acquire returns. */
export function matchHandle(request: LockRequest): HandleRoute | null {
  const acquire = chainOf(request.acquire).at(-1);
  const [fn, value] = [acquire?.helper?.fn, acquire?.use.value];
  const others = request.sites.filter((site) => !isAcquire(site));
  const commands = others.flatMap((outer) => {
    const site = outer.inner;
    const input = site && !site.inner && !site.use.value && inputOf(site.use.key);
    const parameter = input && input.option !== null && parametersOf(input.fn)[input.index];
    return parameter &&
      parameter.type === 'Identifier' &&
      receivesHandle(outer, request.acquire) &&
      !findTokenBranch(site.call)
      ? { site, parameter, field: input.option }
      : [];
  });
  const field = commands[0]?.field;
  if (!acquire || !fn || !value || !field || commands.length < others.length || acquire.partners.length > 0)
    return null;
  const isHandle = (node: Node | null): node is TSESTree.ObjectExpression =>
    node?.type === 'ObjectExpression' && !!objectProperty(node, field) && !objectProperty(node, OPTION);
  const handles = listOutcomes(fn)
    .filter(isHandle)
    .filter((handle) => handle.range[0] > acquire.call.range[0] && outcomeAt(handle, acquire.call) !== false);
  const declared = [
    ...commands.map(({ parameter }) => parameter.typeAnnotation),
    ...[fn, ...signaturesOf(fn)].flatMap((one) => one.returnType ?? []),
  ];
  const types = declared.map((type) => (type ? nodesIn(type) : []).map(findOwnShape).find(Boolean));
  if (
    handles.length === 0 ||
    findPreferredRead(value) ||
    serialisedOperandOf(acquire.use) ||
    (isTypeScript(fn) && !types.every(Boolean))
  )
    return null;
  // A handle that has the stored value already needs no further field.
  if (handles.flatMap(nodesIn).some((node) => bindingOf(node) && bindingOf(node) === bindingOf(value)))
    return null;
  // An object that a caller builds may have a field of that name for something else.
  const given = commands.flatMap(({ parameter }) => valuesOf(parameter, WITH_TESTS));
  if (given.some(({ node }) => hasTokenField(node))) return null;
  assertTakesToken(acquire.use);
  const { calls } = callersOf(fn, WITH_TESTS);
  const replies = calls.flatMap((call) => (call.type === 'CallExpression' ? readsOfReply(call) : []));
  return {
    acquire,
    value,
    declaration: matchDeclaration([acquire], {
      operandAt: () => value,
      isUnique: request.isUnique,
      readers: handles,
    }),
    handles,
    copies: (handles.length === resultsOf(fn).length && resultsOf(fn).every(isHandle) ? replies : []).flatMap(
      ({ type, parent: statement }) => {
        const siblings = statementsIn(statement?.parent) ?? [];
        const next =
          statement?.type === 'ExpressionStatement' &&
          type === 'AwaitExpression' &&
          siblings[siblings.indexOf(statement) + 1];
        return next &&
          next.type === 'ReturnStatement' &&
          isHandle(next.argument) &&
          fileOf(next) === fileOf(fn)
          ? { statement, handle: next.argument }
          : [];
      },
    ),
    commands: commands.map((command) => {
      // Any code may build a handle of a declared type, so there the field stays optional.
      const isOptional =
        isTypeScript(fn) ||
        isPublished(fileOf(fn).path) ||
        !valuesOf(command.parameter, WITH_TESTS).every(({ node }) =>
          handles.some((handle) => handle === node),
        );
      return { ...command, isOptional, form: matchBlindCommand(command.site, isOptional) };
    }),
    types: [...new Set(types.flatMap((type) => type ?? []))],
    doubts: listDoubts(acquire, handles, calls, replies),
  };
}

function hasTokenField(node: Node | null | undefined): boolean {
  if (node?.type === 'ObjectExpression') return !!objectProperty(node, OPTION);
  const members =
    node?.type === 'TSTypeLiteral'
      ? node.members
      : node?.type === 'TSInterfaceBody' || node?.type === 'ClassBody'
        ? node.body
        : [];
  return members.some((member) => 'key' in member && propertyName(member.key) === OPTION);
}

/** Only one request is run to verify the fix, so these are what the others could notice. */
function listDoubts(
  { use }: Site,
  handles: readonly Node[],
  calls: readonly Invocation[],
  replies: readonly Node[],
): Caveat[] {
  const isInHelper = (node: Node): boolean => fileOf(node) === fileOf(use.call);
  const heldKeys = calls
    .filter((call) => call.type === 'CallExpression' && holderOf(replyNode(call)))
    .flatMap((call) => listPatterns(use.key, [call]));
  const mayBeHeld = (call: Node): boolean =>
    call.type === 'CallExpression' &&
    !isInHelper(call) &&
    listPatterns(use.key, [call]).some((key) => heldKeys.some((held) => matchesGlob(key, held)));
  const isCopied = ({ node }: Flow): boolean => node.parent?.type === 'SpreadElement';
  const exits = traceValue(handles, () => false, isCopied)
    .map(({ node }) => node)
    .filter((node) => !testsPresence(node) && !(node.parent?.type === 'ReturnStatement' && isInHelper(node)));
  // A request that acquires again and drops that handle would release with the old token.
  const repeats = replies.filter(
    (reply) =>
      reply.type === 'AwaitExpression' &&
      (reply.parent.type === 'ExpressionStatement' || testsPresence(reply)) &&
      !projectOf(reply).isTest(fileOf(reply).path) &&
      (mayBeHeld(reply.argument) ||
        replies.some((held) => held.type === 'Identifier' && contains(activationOf(held), reply))),
  );
  return [
    ...[...exits, ...repeats].map((node): Caveat => ({ change: 'behaviour', at: spanOf(node) })),
    ...replies
      .filter(isComparedWhole)
      .map((node): Caveat => ({ change: 'testExpectsValue', at: spanOf(node) })),
  ];
}

/** True for `expect(handle).toEqual({ key })` and `assert.deepEqual(handle, { key })`. */
function isComparedWhole(reply: Node): boolean {
  const statement =
    projectOf(reply).isTest(fileOf(reply).path) && isInvocation(reply.parent) && statementOf(reply);
  const names = (statement ? nodesIn(statement) : []).map((node) => propertyName(node) ?? '');
  return !names.includes('rejects') && names.some((name) => /equal|snapshot|^eql$/i.test(name));
}

export function writeHandle(
  plan: TokenPlan,
  { value, declaration, handles, copies, commands, types }: HandleRoute,
): DraftEdit[] {
  const asField = (name: string): string => (name === OPTION ? name : `${OPTION}: ${name}`);
  const token = writeDeclaration(plan, declaration).text;
  return [
    replace(value, token),
    ...handles.map(({ properties }) => insertIntoList(properties, Infinity, asField(token))),
    ...copies.flatMap(({ statement, handle }) => {
      const field = asField(plan.names.declare(statement.parent ?? statement, ...TOKEN_NAMES));
      return [
        prepend(statement, `const { ${field} } = `),
        insertIntoList(handle.properties, Infinity, field),
      ];
    }),
    ...commands.flatMap(({ site: { use }, form, parameter, isOptional }) => {
      const field = `${parameter.name}.${OPTION}`;
      return isOptional
        ? addTokenBranch(plan.names, use, form, field)
        : writeCommand(form, { names: plan.names, use, token: stringRef(field) });
    }),
    ...types.flatMap((type) => addTokenMember(type, copies.length > 0)),
  ];
}
