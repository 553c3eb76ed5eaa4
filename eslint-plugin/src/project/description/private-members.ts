/** The declarations and uses of a member within its class, which are all that a private one has. */
import { contains, propertyName } from 'lockproof-engine/syntax';
import { calleeName, classOf } from '../../semantic/syntax/ast.ts';
import { patternOf } from '../../semantic/syntax/functions.ts';
import { fileOf, isTypeScript, nodesIn, sourceOf } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import { isPublished } from '../../workspace/manifests.ts';

export const isPrivate = (member: Node): boolean =>
  ('accessibility' in member && member.accessibility === 'private') ||
  ('key' in member && member.key.type === 'PrivateIdentifier');

/** The members and parameter properties of the class around an access that have its name. */
export function membersNamed(access: Node): Node[] {
  const name = propertyName(access);
  return (name === null ? [] : (classOf(access)?.body.body ?? [])).flatMap((member): Node[] => {
    if (member.type !== 'MethodDefinition' || member.kind !== 'constructor')
      return propertyName(member) === name ? [member] : [];
    return member.value.params.filter(
      (one) => one.type === 'TSParameterProperty' && propertyName(patternOf(one)) === name,
    );
  });
}

/** The accesses and destructurings with the same name in the class around an access. */
export const usesOfMember = (access: Node): Node[] =>
  nodesIn(classOf(access) ?? access).filter(
    (node) =>
      (node.type === 'MemberExpression' ||
        (node.type === 'Property' && node.parent.type === 'ObjectPattern')) &&
      propertyName(node) === propertyName(access),
  );

/** True for a field of a JavaScript class, which has no `private`, if no other code of an unpublished project names it. */
export function isKeptToClass(access: Node, owner: Node): boolean {
  const [name, { path, project }] = [propertyName(access), fileOf(access)];
  if (!name || isTypeScript(access) || isPublished(path)) return false;
  const isOwn = (node: Node): boolean =>
    contains(owner, node) && (node.type !== 'MemberExpression' || node.object.type === 'ThisExpression');
  return (
    !nodesIn(owner).some(exposesAllFields) &&
    nodesIn(sourceOf(access).ast).every((node) => propertyName(node) !== name || isOwn(node)) &&
    project.filesContaining(name).every((other) => other === path)
  );
}

/** True for a `this` through which code may read fields without naming them, as in `{ ...this }` and `JSON.stringify(this)`. */
function exposesAllFields({ type, parent }: Node): boolean {
  if (type !== 'ThisExpression') return false;
  if (parent.type === 'MemberExpression') return parent.computed;
  if (parent.type === 'CallExpression') return !/^(?:bind|call|apply)$/.test(calleeName(parent) ?? '');
  const pattern =
    parent.type === 'VariableDeclarator' && parent.id.type === 'ObjectPattern' ? parent.id : null;
  return !pattern || pattern.properties.some((one) => one.type === 'RestElement' || one.computed);
}

/** The constructor around a statement, if nothing else would be left of it. Otherwise the statement. */
export function withBareConstructor(statement: Node): Node {
  const member = statement.parent?.parent?.parent;
  const isBare =
    member?.type === 'MethodDefinition' &&
    member.kind === 'constructor' &&
    !member.accessibility &&
    member.value.params.length === 0 &&
    member.value.body?.body.length === 1;
  return isBare ? member : statement;
}
