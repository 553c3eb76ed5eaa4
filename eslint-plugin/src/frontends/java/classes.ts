/** Lowers Java classes. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.js';
import type { Span } from '../tree.js';
import { applyTransactional } from './database.js';
import { lowerExpression } from './expressions.js';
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
} from './file.js';
import { lowerBlock, lowerStatements } from './statements.js';
import { argumentsOf, field, childrenOf } from '../syntax.js';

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
  return tree.make(owner.at, 'ClassDeclaration', {
    id: tree.name(field(owner.at, 'name') ?? owner.at, owner.name),
    // An unknown superclass stands for members missing from the source: Lombok's, inherited ones, enum values.
    superClass: tree.name(owner.at, isProjectType(superclass, file) ? superclass : `class ${owner.name}`),
    body: tree.make(owner.at, 'ClassBody', {
      body: [...(factory ? [lowerConstructor(factory, file)] : lowerRecord(owner, file)), ...body],
    }),
  });
}

const isProjectType = (type: string, { classes, imported }: JavaFile): boolean =>
  classes.has(type) || imported.has(type);

/** A type annotation, if the type belongs to the project. */
function typed(at: Syntax, type: string, file: JavaFile): object {
  const { tree } = file;
  if (!isProjectType(type, file)) return {};
  const reference = tree.make(at, 'TSTypeReference', { typeName: tree.name(at, type) });
  return { typeAnnotation: tree.make(at, 'TSTypeAnnotation', { typeAnnotation: reference }) };
}

/** A field without an initialiser is assumed to be injected: only its type is known. */
function lowerFields(member: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  const type = plainType(field(member, 'type'));
  return declaratorsOf(member).flatMap((each) => {
    const [name, value] = [field(each, 'name') ?? each, field(each, 'value')];
    const hidesMethod = file.owner?.methods.has(name.text) ?? false;
    if (!value && !isProjectType(type, file) && (isStatic(member) || hidesMethod)) return [];
    return [
      tree.make(each, 'PropertyDefinition', {
        key: tree.name(name, name.text),
        value: value && lowerExpression(value, { ...file, locals: localsOf(value) }),
        static: isStatic(member),
        computed: false,
        ...typed(name, type, file),
      }),
    ];
  });
}

function lowerParameters(method: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  return childrenOf(field(method, 'parameters')).flatMap((param) => {
    const name = field(param, 'name') ?? param.descendantsOfType('identifier').at(-1);
    if (!name || param.type === 'receiver_parameter') return [];
    if (param.type === 'spread_parameter')
      return [tree.make(param, 'RestElement', { argument: tree.name(name, name.text) })];
    const type = plainType(field(param, 'type'));
    return [tree.make(name, 'Identifier', { name: name.text, ...typed(name, type, file) })];
  });
}

const memberOf = (at: Span, name: Node, kind: string, value: Node, more: object, { tree }: JavaFile): Node =>
  tree.make(at, 'MethodDefinition', { key: name, value, kind, static: false, computed: false, ...more });

/** Java calls block, so every method is lowered as async and every call is awaited. */
function lowerMethod(method: Syntax, whole: JavaFile): Node {
  const { tree, owner } = whole;
  const file = { ...whole, locals: localsOf(method) };
  const name = field(method, 'name') ?? method;
  const params = lowerParameters(method, file);
  const body = field(method, 'body') ?? method;
  const value = tree.fn(
    method,
    'FunctionExpression',
    null,
    params,
    tree.block(
      body,
      file.isTest(method)
        ? []
        : [
            ...dispatchOverloads(method, body, file),
            ...applyTransactional(method, lowerStatements(body, file), file),
          ],
    ),
  );
  const key = tree.name(name, nameOfMethod(method, owner));
  return memberOf(method, key, 'method', value, { static: isStatic(method) }, file);
}

/** Other files call an overload by its plain name, so the longest one dispatches on the argument count. */
function dispatchOverloads(method: Syntax, { startIndex }: Syntax, file: JavaFile): Node[] {
  const { tree, owner } = file;
  const name = nameOfMethod(method, owner);
  const at = { startIndex, endIndex: startIndex };
  const most = childrenOf(field(method, 'parameters')).length;
  const given = (): Node => tree.name(at, 'arguments');
  return (owner?.methods.get(name)?.overloads ?? []).flatMap(({ length }, index) => {
    // An entry point is also called without arguments.
    if (length === 0 || length === most) return [];
    const fits = tree.binary(at, tree.member(at, given(), 'length'), '===', tree.literal(at, length));
    const all = tree.make(at, 'SpreadElement', { argument: given() });
    const argument = tree.send(at, tree.make(at, 'ThisExpression'), `${name}$${index}`, [all]);
    return [tree.when(at, fits, tree.make(at, 'ReturnStatement', { argument }), null)];
  });
}

/** The explicit or implicit `super(…)` call. */
function lowerSuperCall(body: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const at = { startIndex: body.startIndex, endIndex: body.startIndex };
  const written = childrenOf(body).filter((each) => field(each, 'constructor')?.type === 'super');
  const args = written.flatMap(argumentsOf).map((arg) => lowerExpression(arg, file));
  return tree.run(at, tree.call(at, tree.make(at, 'Super'), args));
}

function lowerConstructor(factory: Syntax, whole: JavaFile): Node {
  const { tree } = whole;
  const file = { ...whole, locals: localsOf(factory) };
  const body = field(factory, 'body') ?? factory;
  const value = tree.make(factory, 'FunctionExpression', {
    id: null,
    params: lowerParameters(factory, file),
    body: tree.block(body, [lowerSuperCall(body, file), ...lowerStatements(body, file)]),
    async: false,
    generator: false,
  });
  return memberOf(factory, tree.name(factory, 'constructor'), 'constructor', value, {}, file);
}

/** The implicit constructor and accessors of a record. */
function lowerRecord(owner: JavaClass, file: JavaFile): Node[] {
  const { tree } = file;
  const { components, methods } = owner;
  const at = field(owner.at, 'parameters');
  if (!at || components.length === 0) return [];
  const place = (name: string): Node =>
    tree.member(at, tree.make(at, 'ThisExpression'), nameOfField(name, owner));
  const member = (name: string, kind: string, params: readonly Node[], body: readonly Node[]): Node => {
    const value = tree.make(at, 'FunctionExpression', {
      id: null,
      params,
      body: tree.block(at, body),
      async: false,
      generator: false,
    });
    return memberOf(at, tree.name(at, name), kind, value, {}, file);
  };
  const kept = components.map((name) =>
    tree.run(
      at,
      tree.make(at, 'AssignmentExpression', { operator: '=', left: place(name), right: tree.name(at, name) }),
    ),
  );
  return [
    member('constructor', 'constructor', lowerParameters(owner.at, file), [
      lowerSuperCall(at, file),
      ...kept,
    ]),
    ...components
      .filter((name) => !methods.has(name))
      .map((name) =>
        member(name, 'method', [], [tree.make(at, 'ReturnStatement', { argument: place(name) })]),
      ),
  ];
}
