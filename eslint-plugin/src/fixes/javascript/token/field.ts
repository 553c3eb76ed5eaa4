/** Keeps the token in an object that serves one holder: a lock object made for one acquisition, or a leader. */
import { propertyName } from 'lockproof-engine/syntax';
import { isAcquire, withCallers, type Site } from '../../../project/description/sites/index.ts';
import { findDeclarationPlace, isValueOfInstance } from '../../../project/description/sites/instance.ts';
import { isInInstanceMethod } from '../../../project/description/sites/own-object.ts';
import { classOf, isClass, isOfThis } from '../../../semantic/syntax/ast.ts';
import { subtypesOf, supertypesOf } from '../../../semantic/types/contracts.ts';
import { storedIn } from '../../../semantic/resolution/members.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.ts';
import { bindingOf } from '../../../semantic/syntax/variables.ts';
import type { ClassNode, Node } from '../../../support/types.ts';
import { decline, tag, type DraftEdit } from '../../draft/index.ts';
import { isRecord } from '../command/stored-value.ts';
import { stringRef } from '../command/token-ref.ts';
import { insertAfter, insertBefore, lines } from '../text/edits.ts';
import { labelToken, TokenPlan } from './plan.ts';

/** @param owner a class, or the function or module that stands for one */
export function carryInField(sites: readonly Site[], owner: Node, isLeader: boolean): TokenPlan | null {
  const acquires = sites.filter(isAcquire).map(({ use }) => use);
  const [{ value, key } = {}] = acquires;
  const plan = new TokenPlan();
  const wanted: Names = [isLeader ? 'instanceId' : 'token', 'lockToken'];
  const slot = isClass(owner) ? findField(sites, owner, wanted) : findConstant(plan, owner, wanted);
  if (!slot || !value || !key) return null;
  for (const old of acquires.flatMap((use) => use.value ?? [])) {
    if (!isPure(old)) decline('sideEffect', old);
    if (isLeader && isRecord(old)) decline('ownerRead', old);
  }
  const label = (random: string): string =>
    isLeader && isValueOfInstance(value, owner) ? labelToken(value, key, random) : random;
  // A value that the constructor sets does not exist yet when the slot is initialised.
  const isReady = nodesIn(value).every((node) => isInitialisedBefore(node, slot.place));
  const random = plan.names.randomToken(slot.place);
  plan.edits.push(...tag('support', [slot.declare(isReady ? label(random) : random)]));
  for (const { use } of sites) plan.refs.set(use, stringRef(isReady ? slot.text : label(slot.text)));
  plan.changesValue = true;
  return plan;
}

type Names = [string, string];

interface Slot {
  readonly text: string;
  /** The member or statement beside which it is declared. */
  readonly place: Node;
  readonly declare: (value: string) => DraftEdit;
}

function findField(sites: readonly Site[], owner: ClassNode, wanted: Names): Slot | null {
  const members = owner.body.body;
  const lastField = members.findLast(({ type }) => type === 'PropertyDefinition');
  const place = lastField ?? members[0];
  // The object's users may add properties of their own.
  const users = new Set(sites.flatMap(withCallers).map(({ call }) => sourceOf(call).ast));
  const taken = [...users, ...supertypesOf(owner), ...subtypesOf(owner)]
    .flatMap(nodesIn)
    .flatMap((node) =>
      node.type === 'Identifier' && node.parent.type !== 'TSParameterProperty' ? [] : propertyName(node),
    );
  const name = wanted.find((one) => !taken.includes(one));
  if (!place || !name || !sites.every(({ call }) => isInInstanceMethod(call))) return null;
  // A private field would stop an object literal from standing in for the class.
  const isImitated = (node: Node): boolean =>
    node.type === 'VariableDeclarator' &&
    node.init?.type === 'ObjectExpression' &&
    !!node.id.typeAnnotation &&
    textOf(node.id.typeAnnotation.typeAnnotation) === owner.id?.name;
  if ([...users].flatMap(nodesIn).some(isImitated)) return null;
  const write = (value: string): string =>
    `${isTypeScript(place) ? 'private readonly ' : ''}${name} = ${value};`;
  return {
    text: `this.${name}`,
    place,
    declare: (value) =>
      lastField ? insertAfter(place, write(value)) : insertBefore(place, lines(write(value), '')),
  };
}

function findConstant({ names }: TokenPlan, owner: Node, wanted: Names): Slot | null {
  const place = findDeclarationPlace(owner);
  if (!place) return null;
  const text = names.declare(owner, ...wanted);
  return { text, place, declare: (value) => insertBefore(place, lines(`const ${text} = ${value};`, '')) };
}

function isInitialisedBefore(node: Node, place: Node): boolean {
  if (isOfThis(node)) {
    const [stored, another] = storedIn(classOf(node) ?? node, propertyName(node) ?? '');
    return stored?.parent?.type === 'PropertyDefinition' && !another;
  }
  return (bindingOf(node)?.identifiers[0]?.range[0] ?? 0) < place.range[0];
}
