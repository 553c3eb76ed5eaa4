/** Lowers Java classes. */
import type { Node } from '../../support/types.ts';
import { startOf, type Span } from '../tree.ts';
import { applyTransactional } from './database.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import {
  declaratorsOf,
  FIELDS,
  hasBody,
  isStatic,
  localsOf,
  membersOf,
  nameOfField,
  nameOfMethod,
  plainType,
  type JavaClass,
  type JavaFile,
} from './file.ts';
import { lowerBlock, lowerStatements } from './statements.ts';
import { argumentsOf, field, childrenOf, type Syntax } from '../syntax.ts';
import { classNode, fieldNode, methodNode, syncMethodNode, typeNode } from '../declarations.ts';

export function lowerClass(owner: JavaClass, whole: JavaFile): Node {
  const { tree } = whole;
  const file: JavaFile = { ...whole, owner };
  const members = membersOf(owner.at);
  const superclass = plainType(childrenOf(field(owner.at, 'superclass'))[0] ?? null);
  const constructors = members.filter(({ type }) => type === 'constructor_declaration');
  const [factory] = constructors.sort(
    (a, b) => lowerParameters(b, file).length - lowerParameters(a, file).length,
  );
  const body = members.flatMap((member): Node[] => {
    if (FIELDS.includes(member.type)) return lowerFields(member, file);
    if (member.type === 'static_initializer') {
      const inside = { ...file, locals: localsOf(member) };
      return [
        tree.make(member, 'StaticBlock', {
          body: childrenOf(member).map((block) => lowerBlock(block, inside)),
        }),
      ];
    }
    return hasBody(member) ? [lowerMethod(member, file)] : [];
  });
  const id = tree.name(field(owner.at, 'name') ?? owner.at, owner.name);
  // An unknown superclass stands for members missing from the source: Lombok's, inherited ones, enum values.
  const base = tree.name(owner.at, isProjectType(superclass, file) ? superclass : `class ${owner.name}`);
  const construction = factory ? [lowerConstructor(factory, file)] : lowerRecord(owner, file);
  return classNode(owner.at, id, base, [...construction, ...body], tree);
}

const isProjectType = (type: string, { classes, imported }: JavaFile): boolean =>
  classes.has(type) || imported.has(type);

/** A type annotation, if the type belongs to the project. */
const typed = (at: Syntax, type: string, file: JavaFile): object =>
  isProjectType(type, file) ? { typeAnnotation: typeNode(at, type, file.tree) } : {};

/** A field without an initialiser is assumed to be injected: only its type is known. */
function lowerFields(member: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  const type = plainType(field(member, 'type'));
  return declaratorsOf(member).flatMap((each) => {
    const [name, value] = [field(each, 'name') ?? each, field(each, 'value')];
    const hidesMethod = file.owner?.methods.has(name.text) ?? false;
    if (!value && !isProjectType(type, file) && (isStatic(member) || hidesMethod)) return [];
    const initial = value && lowerExpression(value, { ...file, locals: localsOf(value) });
    const modifiers = { static: isStatic(member), ...typed(name, type, file) };
    return [fieldNode(each, tree.id(name), initial, tree, modifiers)];
  });
}

function lowerParameters(method: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  return childrenOf(field(method, 'parameters')).flatMap((param) => {
    const name = field(param, 'name') ?? param.descendantsOfType('identifier').at(-1);
    if (!name || param.type === 'receiver_parameter') return [];
    if (param.type === 'spread_parameter')
      return [tree.make(param, 'RestElement', { argument: tree.id(name) })];
    const type = plainType(field(param, 'type'));
    return [tree.make(name, 'Identifier', { name: name.text, ...typed(name, type, file) })];
  });
}

/** Java calls block, so every method is lowered as async and every call is awaited. */
function lowerMethod(method: Syntax, whole: JavaFile): Node {
  const { tree, owner } = whole;
  const file = { ...whole, locals: localsOf(method) };
  const name = field(method, 'name') ?? method;
  const params = lowerParameters(method, file);
  const body = field(method, 'body') ?? method;
  const statements = file.isTest(method)
    ? []
    : [
        ...dispatchOverloads(method, startOf(body), file),
        ...applyTransactional(method, lowerStatements(body, file), file),
      ];
  const value = tree.fn(method, 'FunctionExpression', null, params, tree.block(body, statements));
  const key = tree.name(name, nameOfMethod(method, owner));
  return methodNode(method, key, value, tree, { static: isStatic(method) });
}

/** Other files call an overload by its plain name, so the longest one dispatches on the argument count. */
function dispatchOverloads(method: Syntax, at: Span, file: JavaFile): Node[] {
  const { tree, owner } = file;
  const name = nameOfMethod(method, owner);
  const most = childrenOf(field(method, 'parameters')).length;
  const given = (): Node => tree.name(at, 'arguments');
  return (owner?.methods.get(name)?.overloads ?? []).flatMap(({ length }, index) => {
    // An entry point is also called without arguments.
    if (length === 0 || length === most) return [];
    const fits = tree.binary(at, tree.member(at, given(), 'length'), '===', tree.literal(at, length));
    const all = tree.spread(at, given());
    const argument = tree.send(at, tree.self(at), `${name}$${index}`, [all]);
    return [tree.when(at, fits, tree.returns(at, argument))];
  });
}

/** The explicit or implicit `super(…)` call. */
function lowerSuperCall(body: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const at = startOf(body);
  const written = childrenOf(body).filter((each) => field(each, 'constructor')?.type === 'super');
  const args = lowerAll(written.flatMap(argumentsOf), file);
  return tree.run(at, tree.call(at, tree.make(at, 'Super'), args));
}

function lowerConstructor(factory: Syntax, whole: JavaFile): Node {
  const { tree } = whole;
  const file = { ...whole, locals: localsOf(factory) };
  const body = field(factory, 'body') ?? factory;
  const block = tree.block(body, [lowerSuperCall(body, file), ...lowerStatements(body, file)]);
  return syncMethodNode(factory, 'constructor', lowerParameters(factory, file), block, tree);
}

/** The implicit constructor and accessors of a record. */
function lowerRecord(owner: JavaClass, file: JavaFile): Node[] {
  const { tree } = file;
  const { components, methods } = owner;
  const at = field(owner.at, 'parameters');
  if (!at || components.length === 0) return [];
  const place = (name: string): Node => tree.member(at, tree.self(at), nameOfField(name, owner));
  const member = (name: string, params: Node[], body: Node[]): Node =>
    syncMethodNode(at, name, params, tree.block(at, body), tree);
  const kept = components.map((name) => tree.run(at, tree.assign(at, place(name), tree.name(at, name))));
  return [
    member('constructor', lowerParameters(owner.at, file), [lowerSuperCall(at, file), ...kept]),
    ...components
      .filter((name) => !methods.has(name))
      .map((name) => member(name, [], [tree.returns(at, place(name))])),
  ];
}
