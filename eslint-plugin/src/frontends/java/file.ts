/** What the whole of a Java file says about the names in it. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Around } from '../parser.js';
import type { Tree } from '../tree.js';
import { argumentsOf, around, field, partsOf } from '../syntax.js';
import { CLIENT, LENDS_CONNECTION } from './clients.js';
import type { Imported } from './imports.js';

export interface JavaFile {
  readonly tree: Tree;
  /** The classes of this file, by their names. */
  readonly classes: ReadonlyMap<string, JavaClass>;
  /** Other classes of the project that this file names. */
  readonly imported: ReadonlyMap<string, Imported>;
  /** The class around the code that is read. */
  readonly owner: JavaClass | null;
  /** The parameters and variables of the method around. */
  readonly locals: ReadonlySet<string>;
  /** The types of fields, parameters and variables, without what stands between `<` and `>`. */
  readonly typeOf: ReadonlyMap<string, string>;
  readonly isTest: Around['isTest'];
}

export interface JavaClass {
  readonly name: string;
  readonly at: Syntax;
  /** Is it there without an object? By the names of fields. */
  readonly fields: ReadonlyMap<string, boolean>;
  readonly methods: ReadonlyMap<string, Method>;
  /** Of a record that keeps what it is given as it is. */
  readonly components: readonly string[];
}

interface Method {
  readonly isStatic: boolean;
  /** The types of the parameters, of each method with this name. */
  readonly overloads: readonly (readonly string[])[];
}

export const plainType = (type: Syntax | null): string => (type?.text ?? '').replace(/\s*[<[].*$/s, '');

export const isStatic = (member: Syntax): boolean =>
  /\bstatic\b/.test(partsOf(member).find(({ type }) => type === 'modifiers')?.text ?? '') ||
  member.type === 'constant_declaration';

export const CLASSES = [
  'class_declaration',
  'record_declaration',
  'enum_declaration',
  'interface_declaration',
];
export const FIELDS = ['field_declaration', 'constant_declaration'];

/** The members of a class; those of an enum stand behind its values. */
export const membersOf = (declaration: Syntax): Syntax[] =>
  partsOf(field(declaration, 'body')).flatMap((member) =>
    member.type === 'enum_body_declarations' ? partsOf(member) : [member],
  );

/** A method that is not abstract. */
export const hasCode = (member: Syntax): boolean =>
  member.type === 'method_declaration' && field(member, 'body') !== null;

export const declaratorsOf = (declaration: Syntax): Syntax[] =>
  declaration.childrenForFieldName('declarator');

const nameIn = (node: Syntax): string => field(node, 'name')?.text ?? '';

export function surveyOf(
  root: Syntax,
  tree: Tree,
  imported: JavaFile['imported'],
  isTest: Around['isTest'],
): JavaFile {
  const classes = new Map(root.descendantsOfType(CLASSES).map((at) => [nameIn(at), classAt(at)] as const));
  const typeOf = new Map<string, string>();
  for (const declared of root.descendantsOfType([...FIELDS, 'local_variable_declaration']))
    for (const each of declaratorsOf(declared)) typeOf.set(nameIn(each), plainType(field(declared, 'type')));
  for (const declared of root.descendantsOfType(['formal_parameter', 'resource']))
    typeOf.set(nameIn(declared), plainType(field(declared, 'type')));
  for (const name of root.descendantsOfType('lambda_expression').flatMap(connectionIn))
    typeOf.set(name, 'RedisConnection');
  return { tree, classes, imported, owner: null, locals: new Set(), typeOf, isTest };
}

/** `template.execute(connection -> …)` */
function connectionIn(lambda: Syntax): string[] {
  const call = around(lambda, ['method_invocation']);
  if (!call || !LENDS_CONNECTION.has(nameIn(call)) || !CLIENT.test(field(call, 'object')?.text ?? ''))
    return [];
  return /\w+(?=\)?$)/.exec(field(lambda, 'parameters')?.text ?? '') ?? [];
}

/** Empty where this file doesn't say it. */
export const typeNamed = ({ text }: Syntax, { typeOf }: JavaFile): string =>
  typeOf.get(text.replace(/^this\./, '')) ?? '';

/** Is it a method whose code can be read, in this file or in another one? */
export function isOfProject(on: Syntax, method: string, file: JavaFile): boolean {
  const type = typeNamed(on, file) || on.text.replace(/\.getInstance\(\)$/, '');
  return (file.imported.get(type)?.methods() ?? file.classes.get(type)?.methods)?.has(method) ?? false;
}

/** What a variable of the method around was given at first. */
export function firstValueOf(name: Syntax): Syntax | null {
  const declared = around(name, ['method_declaration'])
    ?.descendantsOfType('variable_declarator')
    .findLast((each) => each.endIndex <= name.startIndex && nameIn(each) === name.text);
  return declared ? field(declared, 'value') : null;
}

function classAt(at: Syntax): JavaClass {
  const members = membersOf(at);
  const fields = members
    .filter(({ type }) => FIELDS.includes(type))
    .flatMap((each) => declaratorsOf(each).map((name) => [nameIn(name), isStatic(each)] as const));
  const ofRecord = partsOf(at.type === 'record_declaration' ? field(at, 'parameters') : null);
  // What is abstract is somebody else's function, and may be told by its name.
  const withCode = new Set(members.filter(hasCode).map(nameIn));
  const methods = new Map<string, Method>();
  for (const member of members.filter(
    (each) => each.type === 'method_declaration' && withCode.has(nameIn(each)),
  )) {
    const before = methods.get(nameIn(member))?.overloads ?? [];
    methods.set(nameIn(member), { isStatic: isStatic(member), overloads: [...before, typesOf(member)] });
  }
  return {
    name: nameIn(at),
    at,
    fields: new Map([...ofRecord.map((each) => [nameIn(each), false] as const), ...fields]),
    methods,
    components: members.some(changesComponents) ? [] : ofRecord.map(nameIn),
  };
}

const changesComponents = (member: Syntax): boolean =>
  member.type === 'constructor_declaration' ||
  (member.type === 'compact_constructor_declaration' &&
    member.descendantsOfType('assignment_expression').length > 0);

/** What a field is called in the tree: in a record, a method has its name. */
export const nameOfField = (name: string, owner: JavaClass | null | undefined): string =>
  owner?.components.includes(name) ? `${name}$` : name;

const typesOf = (method: Syntax): string[] =>
  partsOf(field(method, 'parameters')).map((param) => plainType(field(param, 'type')));

/** Methods may share a name: the one with the most parameters keeps it. */
function nameAmong(
  name: string,
  overloads: Method['overloads'],
  chosen: readonly string[] | undefined,
): string {
  const longest = overloads.reduce(
    (best, each) => (each.length > best.length ? each : best),
    overloads[0] ?? [],
  );
  return !chosen || chosen === longest ? name : `${name}$${overloads.indexOf(chosen)}`;
}

/** What a method is called in the tree. */
export function nameOfMethod(method: Syntax, owner: JavaClass | null): string {
  const name = nameIn(method);
  const overloads = owner?.methods.get(name)?.overloads ?? [];
  const types = typesOf(method).join();
  return nameAmong(
    name,
    overloads,
    overloads.find((each) => each.join() === types),
  );
}

/** What a call means, told by the number of its arguments, and by their types where these are plain to see. */
export function nameOfCalled(call: Syntax, owner: JavaClass | null, { typeOf }: JavaFile): string {
  const name = nameIn(call);
  const overloads = owner?.methods.get(name)?.overloads ?? [];
  const args = argumentsOf(call).map((arg) =>
    arg.text.includes('"') ? 'String' : (typeOf.get(arg.text) ?? ''),
  );
  const fitting = overloads.filter(({ length }) => length === args.length);
  const alike = (types: readonly string[]): number =>
    types.filter((type, index) => type === args[index]).length;
  return nameAmong(name, overloads, fitting.sort((a, b) => alike(b) - alike(a))[0]);
}

const LOCALS = [
  'formal_parameter',
  'spread_parameter',
  'catch_formal_parameter',
  'resource',
  'variable_declarator',
  'enhanced_for_statement',
];

/** All names that a method, or code beside methods, declares. */
export const localsOf = (method: Syntax): ReadonlySet<string> =>
  new Set([
    ...method.descendantsOfType(LOCALS).map((each) => {
      const declared =
        each.type === 'spread_parameter' ? each.descendantsOfType('variable_declarator')[0] : each;
      return declared ? nameIn(declared) : '';
    }),
    ...method.descendantsOfType('lambda_expression').flatMap((lambda) => {
      const params = field(lambda, 'parameters');
      return params?.type === 'identifier'
        ? [params.text]
        : partsOf(params).map((each) => nameIn(each) || each.text);
    }),
  ]);
