/** Classes with their fields and methods. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import type { Span } from '../tree.js';
import { expression } from './expressions.js';
import {
  declaratorsOf,
  FIELDS,
  hasCode,
  isStatic,
  localsOf,
  membersOf,
  nameOfField,
  nameOfMethod,
  plainType,
  type JavaClass,
  type JavaFile,
} from './file.js';
import { blockOf, statementsOf } from './statements.js';
import { argumentsOf, field, partsOf } from '../syntax.js';

export function classOf(owner: JavaClass, whole: JavaFile): Node {
  const { tree } = whole;
  const file: JavaFile = { ...whole, owner };
  const members = membersOf(owner.at);
  const above = plainType(partsOf(field(owner.at, 'superclass'))[0] ?? null);
  const constructors = members.filter(({ type }) => type === 'constructor_declaration');
  const [maker] = constructors.sort((a, b) => parametersOf(b, file).length - parametersOf(a, file).length);
  const body = members.flatMap((member): Node[] => {
    if (FIELDS.includes(member.type)) return fieldsOf(member, file);
    if (member.type === 'static_initializer') {
      const inside = { ...file, locals: localsOf(member) };
      return [
        tree.make(member, 'StaticBlock', { body: partsOf(member).map((block) => blockOf(block, inside)) }),
      ];
    }
    return hasCode(member) ? [methodOf(member, file)] : [];
  });
  return tree.make(owner.at, 'ClassDeclaration', {
    id: tree.name(field(owner.at, 'name') ?? owner.at, owner.name),
    // A class has more than its text shows: what Lombok writes, what it inherits, the values of an enum.
    superClass: tree.name(owner.at, isKnown(above, file) ? above : `class ${owner.name}`),
    body: tree.make(owner.at, 'ClassBody', {
      body: [...(maker ? [constructorOf(maker, file)] : recordOf(owner, file)), ...body],
    }),
  });
}

const isKnown = (type: string, { classes, imported }: JavaFile): boolean =>
  classes.has(type) || imported.has(type);

/** A name, with its type where the project has that. */
function typed(at: Syntax, type: string, file: JavaFile): object {
  const { tree } = file;
  if (!isKnown(type, file)) return {};
  const reference = tree.make(at, 'TSTypeReference', { typeName: tree.name(at, type) });
  return { typeAnnotation: tree.make(at, 'TSTypeAnnotation', { typeAnnotation: reference }) };
}

/** What gets no value in this file is filled in by others: only its type is known. */
function fieldsOf(member: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  const type = plainType(field(member, 'type'));
  return declaratorsOf(member).flatMap((each) => {
    const [name, value] = [field(each, 'name') ?? each, field(each, 'value')];
    const hidesMethod = file.owner?.methods.has(name.text) ?? false;
    if (!value && !isKnown(type, file) && (isStatic(member) || hidesMethod)) return [];
    return [
      tree.make(each, 'PropertyDefinition', {
        key: tree.name(name, name.text),
        value: value && expression(value, { ...file, locals: localsOf(value) }),
        static: isStatic(member),
        computed: false,
        ...typed(name, type, file),
      }),
    ];
  });
}

function parametersOf(method: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  return partsOf(field(method, 'parameters')).flatMap((param) => {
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

/** Calls in Java wait for their answers, so that all methods can wait. */
function methodOf(method: Syntax, whole: JavaFile): Node {
  const { tree, owner } = whole;
  const file = { ...whole, locals: localsOf(method) };
  const name = field(method, 'name') ?? method;
  const params = parametersOf(method, file);
  const body = field(method, 'body') ?? method;
  const value = tree.fn(
    method,
    'FunctionExpression',
    null,
    params,
    tree.block(
      body,
      file.isTest(method) ? [] : [...toOverloads(method, body, file), ...statementsOf(body, file)],
    ),
  );
  const key = tree.name(name, nameOfMethod(method, owner));
  return memberOf(method, key, 'method', value, { static: isStatic(method) }, file);
}

/** Other files call all methods of one name by that name: the one that keeps it passes on the calls with fewer arguments. */
function toOverloads(method: Syntax, { startIndex }: Syntax, file: JavaFile): Node[] {
  const { tree, owner } = file;
  const name = nameOfMethod(method, owner);
  const at = { startIndex, endIndex: startIndex };
  const most = partsOf(field(method, 'parameters')).length;
  const given = (): Node => tree.name(at, 'arguments');
  return (owner?.methods.get(name)?.overloads ?? []).flatMap(({ length }, index) => {
    // Callers that can't be seen hand in nothing, too.
    if (length === 0 || length === most) return [];
    const fits = tree.binary(at, tree.member(at, given(), 'length'), '===', tree.literal(at, length));
    const all = tree.make(at, 'SpreadElement', { argument: given() });
    const argument = tree.send(at, tree.make(at, 'ThisExpression'), `${name}$${index}`, [all]);
    return [tree.when(at, fits, tree.make(at, 'ReturnStatement', { argument }), null)];
  });
}

/** `super(client)`, which Java calls by itself where it is left out. */
function callAbove(body: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const at = { startIndex: body.startIndex, endIndex: body.startIndex };
  const written = partsOf(body).filter((each) => field(each, 'constructor')?.type === 'super');
  const args = written.flatMap(argumentsOf).map((arg) => expression(arg, file));
  return tree.run(at, tree.call(at, tree.make(at, 'Super'), args));
}

function constructorOf(maker: Syntax, whole: JavaFile): Node {
  const { tree } = whole;
  const file = { ...whole, locals: localsOf(maker) };
  const body = field(maker, 'body') ?? maker;
  const value = tree.make(maker, 'FunctionExpression', {
    id: null,
    params: parametersOf(maker, file),
    body: tree.block(body, [callAbove(body, file), ...statementsOf(body, file)]),
    async: false,
    generator: false,
  });
  return memberOf(maker, tree.name(maker, 'constructor'), 'constructor', value, {}, file);
}

/** The constructor and the accessors that Java writes for a record. */
function recordOf(owner: JavaClass, file: JavaFile): Node[] {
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
    member('constructor', 'constructor', parametersOf(owner.at, file), [callAbove(at, file), ...kept]),
    ...components
      .filter((name) => !methods.has(name))
      .map((name) =>
        member(name, 'method', [], [tree.make(at, 'ReturnStatement', { argument: place(name) })]),
      ),
  ];
}
