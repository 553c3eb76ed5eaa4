/** Lowers Python classes. */
import type { Node } from '../../support/types.ts';
import { field, childrenOf, fieldText, type Syntax } from '../syntax.ts';
import { asTarget } from '../tree.ts';
import { lowerExpression } from './expressions.ts';
import { lastName, type PythonClass, type PythonFile } from './file.ts';
import { lowerFunction } from './functions.ts';
import { classNode, fieldNode, methodNode, syncMethodNode } from '../declarations.ts';

interface Member {
  readonly at: Syntax;
  readonly name: string;
  /** Source text, such as `@staticmethod`. */
  readonly decorators: string;
}

const isStatic = ({ decorators }: Member): boolean => /@(?:static|class)method\b/.test(decorators);

export function lowerClass(node: Syntax, whole: PythonFile): Node {
  const { tree } = whole;
  const members = childrenOf(field(node, 'body')).map(memberOf);
  const methods = members.filter(({ at }) => at.type === 'function_definition');
  const constants = members.filter(({ at }) => at.type === 'assignment' && field(at, 'right'));
  const changed = new Set(node.descendantsOfType('assignment').map((each) => fieldText(each, 'left')));
  const isCommon = ({ name }: Member): boolean => !changed.has(`self.${name}`);
  const name = field(node, 'name') ?? node;
  const superclass = childrenOf(field(node, 'superclasses')).find(
    ({ type, text }) => /^(?:identifier|attribute)$/.test(type) && !/^(?:object|(?:abc\.)?ABC)$/.test(text),
  );
  const owner: PythonClass = {
    name: name.text,
    staticMembers: new Set(
      [...methods.filter(isStatic), ...constants.filter(isCommon)].map((member) => member.name),
    ),
    superclass: superclass ? lastName(superclass.text) : null,
  };
  const file: PythonFile = { ...whole, owner };
  const base = superclass ? asTarget(lowerExpression(superclass, whole)) : null;
  const fields = constants.map((member) => {
    const value = lowerExpression(field(member.at, 'right') ?? member.at, whole);
    return fieldNode(member.at, tree.name(member.at, member.name), value, tree, { static: isCommon(member) });
  });
  const body = [
    ...fields,
    ...lowerRecord(node, members, file),
    ...methods.map((one) => lowerMethod(one, file)),
  ];
  return classNode(node, tree.id(name), base, body, tree);
}

function lowerMethod(member: Member, file: PythonFile): Node {
  const { at, name, decorators } = member;
  const isProperty = /@(?:\w+\.)*(?:cached_)?property\b/.test(decorators);
  const kind = name === '__init__' ? 'constructor' : isProperty ? 'get' : 'method';
  const key = file.tree.name(field(at, 'name') ?? at, kind === 'constructor' ? kind : name);
  const value = lowerFunction(at, 'FunctionExpression', file, kind === 'method');
  return methodNode(at, key, value, file.tree, { kind, static: isStatic(member) });
}

function memberOf(node: Syntax): Member {
  const definition = node.type === 'decorated_definition' ? (field(node, 'definition') ?? node) : node;
  const at =
    definition.type === 'expression_statement' ? (childrenOf(definition)[0] ?? definition) : definition;
  return {
    at,
    name: (field(at, 'name') ?? field(at, 'left'))?.text ?? '',
    decorators: node === definition ? '' : node.text.slice(0, definition.startIndex - node.startIndex),
  };
}

/** The implicit constructor of a `@dataclass`. */
function lowerRecord(node: Syntax, members: readonly Member[], { tree, outline }: PythonFile): Node[] {
  const name = fieldText(node, 'name');
  const fields = members.filter((member) => outline.params.get(name)?.includes(member.name));
  if (!outline.records.has(name) || members.some((member) => member.name === '__init__')) return [];
  const kept = fields.map(({ at, name: key }) => {
    const left = tree.member(at, tree.self(at), key);
    const right = tree.name(at, key);
    return tree.run(at, tree.assign(at, left, right));
  });
  const params = fields.map(({ at, name: key }) => tree.name(at, key));
  return [syncMethodNode(node, 'constructor', params, tree.block(node, kept), tree)];
}
