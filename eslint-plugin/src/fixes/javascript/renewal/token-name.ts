/** How the work names the value that its lock stores. A handle that hides it gets a field: `{ release }` becomes `{ release, token }`. */
import { listTokenHolders, type TokenHolder } from 'lockproof-engine';
import { contains, propertyName } from 'lockproof-engine/syntax';
import type { WorkSection } from '../../../locks/work/index.js';
import { functionOf, objectProperty, unwrap } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { isEmptyValue, targetOf, valuesOf, type Definition } from '../../../semantic/definitions.js';
import { patternOf, resultsOf } from '../../../semantic/functions.js';
import { holderOf, outcomeAt } from '../../../semantic/reply-uses.js';
import { nodesIn, spanOf, textOf } from '../../../semantic/sources.js';
import { bindingOf, variableNamed } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';
import { Obstacle, type DraftEdit } from '../../plan/draft.js';
import { insertIntoList, operandText } from '../text/edits.js';
import { isPure } from '../../../semantic/purity.js';

export interface TokenName {
  readonly code: string;
  /** The field to add to the helper's result. */
  readonly field: { readonly siblings: readonly Node[]; readonly value: string } | null;
}

/** @param stored the value in the SET */
export function matchTokenName(
  { key, acquire }: WorkSection,
  stored: Node,
  place: Node,
): TokenName | Obstacle {
  const reply = replyNode(acquire);
  const [result] = holderOf(reply)?.identifiers ?? [];
  const dot = outcomeAt(place, acquire) ? '.' : '?.';
  const read = (node: Node | undefined): string | null =>
    !node || !isReadableAt(node, place) ? null : node.type === 'Identifier' ? node.name : operandText(node);
  const name = ({ node, property }: TokenHolder): string | null => {
    const object =
      node !== acquire
        ? unwrap(node)
        : reply.parent?.type === 'VariableDeclarator'
          ? reply.parent.id
          : result;
    if (property === null) return read(object);
    if (object?.type === 'ObjectExpression' || object?.type === 'ObjectPattern') {
      const entry = object.properties.find(
        (one) => one.type === 'Property' && propertyName(one.key) === property,
      );
      return entry?.type === 'Property' ? read(entry.value) : null;
    }
    const owner = object && isPublic(object, property) ? read(object) : null;
    return owner && owner + dot + property;
  };
  const code = listTokenHolders(key).map(name).find(Boolean);
  if (code) return { code, field: null };
  const helper = targetOf(acquire.callee);
  const [handle, another] =
    helper && helper === functionOf(stored) && !helper.returnType
      ? resultsOf(helper).filter((one) => !isEmptyValue(one))
      : [];
  const isOpen =
    handle?.type === 'ObjectExpression' &&
    handle.properties.length > 0 &&
    !another &&
    !objectProperty(handle, 'token');
  return isOpen && result && !result.typeAnnotation && read(result) && stored.type === 'Identifier'
    ? { code: `${result.name}${dot}token`, field: { siblings: handle.properties, value: textOf(stored) } }
    : new Obstacle('leaseOutOfReach', spanOf(acquire));
}

/** False for a field that a class may hide, as `#token` and `private token` do. */
function isPublic(object: Node, property: string): boolean {
  const hides = (member: Node): boolean =>
    member.type === 'PrivateIdentifier'
      ? member.name === property
      : (member.type === 'PropertyDefinition' || member.type === 'TSParameterProperty') &&
        (member.accessibility ?? 'public') !== 'public' &&
        propertyName(member.type === 'PropertyDefinition' ? member.key : patternOf(member)) === property;
  const isOpen = ({ kind, node }: Definition): boolean =>
    kind === 'instance'
      ? !node.superClass && !nodesIn(node).some(hides)
      : kind !== 'shape' || nodesIn(node).some((one) => propertyName(one) === property);
  return !property.startsWith('#') && valuesOf(object).every(isOpen);
}

const isReadableAt = (expression: Node, place: Node): boolean =>
  isPure(expression) &&
  nodesIn(expression).every((node) => {
    const variable = bindingOf(node);
    return (
      !variable ||
      (variableNamed(place, variable.name) === variable &&
        !variable.identifiers.some((id) => contains(place, id)))
    );
  });

export const writeTokenField = ({ field }: TokenName): DraftEdit[] =>
  field
    ? [
        insertIntoList(
          field.siblings,
          field.siblings.length,
          field.value === 'token' ? 'token' : `token: ${field.value}`,
        ),
      ]
    : [];
