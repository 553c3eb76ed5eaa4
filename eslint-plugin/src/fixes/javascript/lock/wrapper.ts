/** A generic `cache.del(key)` must go on deleting any key, so the lock gets a copy of that method which compares the token. */
import { calledOn, functionOf } from '../../../semantic/ast.js';
import { contains, propertyName } from 'lockproof-engine/syntax';
import { applyEdits, normalizeEdits } from '../../plan/apply.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { valuesOf } from '../../../semantic/definitions.js';
import { fileOf, isTypeScript, nodesIn, textOf } from '../../../semantic/sources.js';
import { append, formatCall, insertAfter, lines, replace } from '../text/edits.js';
import type { AtomicCall } from './atomic-call.js';
import { stringRef, type TokenPlan, type TokenRef } from './token.js';
import type { Use } from './uses.js';
import { OWNER_SUFFIX } from '../../../project/key-search/keys.js';
import { annotationOf, namedType } from '../../../semantic/type-annotations.js';
import type { ClassNode, Node, TSESTree } from '../../../support/types.js';
import { referencesTo } from '../../../semantic/references.js';
import { invocationOf } from '../../../semantic/functions.js';

/** @param rewrite writes the edits that make the wrapper's own command atomic */
export function callAtomicTwin(
  plan: TokenPlan,
  use: Use,
  token: TokenRef,
  rewrite: (inner: Use, token: TokenRef) => DraftEdit[],
): AtomicCall {
  const { call, command, wrappers } = use;
  const fn = functionOf(command.call);
  const method = fn?.parent;
  const [receiver, last, [key]] = [calledOn(call), fn?.params.at(-1), command.keys];
  if (
    !fn ||
    method?.type !== 'MethodDefinition' ||
    !receiver ||
    !key ||
    last?.type !== 'Identifier' ||
    last.optional
  )
    decline('sentElsewhere', call);
  const sendsMore = fileOf(fn)
    .facts()
    .commands.some((other) => other !== command && contains(fn, other.call));
  // A second store, such as an in-memory fallback, would still delete unconditionally.
  const hasFallback = nodesIn(fn).some(
    (node) => node.type === 'MemberExpression' && propertyName(node) === 'delete',
  );
  if (
    wrappers.length > 1 ||
    command.value ||
    sendsMore ||
    hasFallback ||
    method.override ||
    call.arguments.length !== fn.params.length ||
    valuesOf(receiver).some(({ kind }) => kind === 'shape') ||
    (isTypeScript(call) && !hasClassType(receiver, method.parent.parent))
  )
    decline('sentElsewhere', call);
  const name = textOf(method.key) + OWNER_SUFFIX;
  if (!plan.twins.has(method) && !method.parent.body.some((member) => propertyName(member) === name)) {
    plan.twins.add(method);
    const parameter = plan.names.declare(fn, 'token');
    const inner = { ...use, call: command.call, key, wrappers: [], guard: null };
    const edits = [
      replace(method.key, name),
      append(last, `, ${parameter}${isTypeScript(fn) ? ': string' : ''}`),
      ...rewrite(inner, stringRef(parameter)),
    ];
    const [start] = method.range;
    const relative =
      normalizeEdits(
        edits.map(({ range, text }) => ({ range: [range[0] - start, range[1] - start], text })),
      ) ?? decline('sentElsewhere', call);
    plan.edits.push(
      insertAfter(
        method,
        lines(
          '',
          `/** Like \`${textOf(method.key)}\`, but only while the key still holds this token. */`,
          applyEdits(textOf(method), relative),
        ),
      ),
    );
  }
  const args = [
    ...call.arguments.map(textOf),
    token.isString || !isTypeScript(call) ? token.text : `String(${token.text})`,
  ];
  return {
    write: (at, before) => formatCall(at, before, textOf(call.callee) + OWNER_SUFFIX, args),
    outcome: '',
    recordsLoss: true,
    precondition: token.isNullable ? token.text : null,
  };
}

/** False if the receiver's type may be an interface, a base class or a part of the class, which would lack the copy. */
function hasClassType(receiver: Node, owner: ClassNode): boolean {
  const namesOwner = (type: TSESTree.TypeNode | null | undefined): boolean =>
    !type || namedType(type)?.name === owner.id?.name;
  const declared = annotationOf(receiver);
  if (declared) return namesOwner(declared);
  // An inferred type comes from the place that makes the object.
  return referencesTo(owner)
    .flatMap((node) => invocationOf(node) ?? [])
    .every((made) => namesOwner(declaredTypeAt(made)));
}

/** The type that the variable, field, cast or function around an expression declares for it. */
function declaredTypeAt(value: Node): TSESTree.TypeNode | null | undefined {
  const { parent } = value;
  switch (parent?.type) {
    case 'VariableDeclarator':
      return parent.id.typeAnnotation?.typeAnnotation;
    case 'AssignmentExpression':
      return annotationOf(parent.left);
    case 'PropertyDefinition':
      return parent.typeAnnotation?.typeAnnotation;
    case 'TSAsExpression':
      return parent.typeAnnotation;
    case 'ArrowFunctionExpression':
    case 'ReturnStatement':
      return functionOf(value)?.returnType?.typeAnnotation;
    default:
      return null;
  }
}
