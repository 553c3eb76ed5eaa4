/** The symbol tables of a Java file. */
import type { SourceContext } from '../files.ts';
import type { Tree } from '../tree.ts';
import { argumentsOf, closest, field, childrenOf, fieldText, type Syntax } from '../syntax.ts';
import { CLIENT, CONNECTION_CALLBACKS } from './clients.ts';
import type { Imported } from './imports.ts';

export interface JavaFile {
  readonly tree: Tree;
  /** The classes of this file, by their names. */
  readonly classes: ReadonlyMap<string, JavaClass>;
  /** Other project classes that this file references. */
  readonly imported: ReadonlyMap<string, Imported>;
  /** The enclosing class. */
  readonly owner: JavaClass | null;
  /** Parameters and variables of the enclosing method. */
  readonly locals: ReadonlySet<string>;
  /** Declared types of fields, parameters and variables, without type arguments. */
  readonly typeOf: ReadonlyMap<string, string>;
  readonly isTest: SourceContext['isTest'];
}

export interface JavaClass {
  readonly name: string;
  readonly at: Syntax;
  /** Maps each field name to whether it is static. */
  readonly fields: ReadonlyMap<string, boolean>;
  readonly methods: ReadonlyMap<string, Method>;
  /** Record components, unless a constructor changes them. */
  readonly components: readonly string[];
}

interface Method {
  readonly isStatic: boolean;
  /** Parameter types of each overload. */
  readonly overloads: readonly (readonly string[])[];
}

export const plainType = (type: Syntax | null): string => (type?.text ?? '').replace(/\s*[<[].*$/s, '');

export const isStatic = (member: Syntax): boolean =>
  /\bstatic\b/.test(childrenOf(member).find(({ type }) => type === 'modifiers')?.text ?? '') ||
  member.type === 'constant_declaration';

export const CLASSES = [
  'class_declaration',
  'record_declaration',
  'enum_declaration',
  'interface_declaration',
];
export const FIELDS = ['field_declaration', 'constant_declaration'];

/** The members of a class; in an enum they follow the constants. */
export const membersOf = (declaration: Syntax): Syntax[] =>
  childrenOf(field(declaration, 'body')).flatMap((member) =>
    member.type === 'enum_body_declarations' ? childrenOf(member) : [member],
  );

/** A method that is not abstract. */
export const hasBody = (member: Syntax): boolean =>
  member.type === 'method_declaration' && field(member, 'body') !== null;

export const declaratorsOf = (declaration: Syntax): Syntax[] =>
  declaration.childrenForFieldName('declarator');

const nameIn = (node: Syntax): string => fieldText(node, 'name');

export function indexFile(
  root: Syntax,
  tree: Tree,
  imported: JavaFile['imported'],
  isTest: SourceContext['isTest'],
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
  const call = closest(lambda, ['method_invocation']);
  if (!call || !CONNECTION_CALLBACKS.has(nameIn(call)) || !CLIENT.test(fieldText(call, 'object'))) return [];
  return /\w+(?=\)?$)/.exec(fieldText(lambda, 'parameters')) ?? [];
}

/** The declared type of a variable; empty if this file does not declare it. */
export const declaredType = ({ text }: Syntax, { typeOf }: JavaFile): string =>
  typeOf.get(text.replace(/^this\./, '')) ?? '';

/** True if the method's source is in the project. */
export function isProjectMethod(on: Syntax, method: string, file: JavaFile): boolean {
  const type = declaredType(on, file) || on.text.replace(/\.getInstance\(\)$/, '');
  return (file.imported.get(type)?.methods() ?? file.classes.get(type)?.methods)?.has(method) ?? false;
}

/** The initialiser of a local variable. */
export function initializerOf(name: Syntax): Syntax | null {
  const declared = closest(name, ['method_declaration'])
    ?.descendantsOfType('variable_declarator')
    .findLast((each) => each.endIndex <= name.startIndex && nameIn(each) === name.text);
  return declared ? field(declared, 'value') : null;
}

function classAt(at: Syntax): JavaClass {
  const members = membersOf(at);
  const fields = members
    .filter(({ type }) => FIELDS.includes(type))
    .flatMap((each) => declaratorsOf(each).map((name) => [nameIn(name), isStatic(each)] as const));
  const ofRecord = childrenOf(at.type === 'record_declaration' ? field(at, 'parameters') : null);
  // Abstract methods stay opaque, so name heuristics apply to them.
  const withCode = new Set(members.filter(hasBody).map(nameIn));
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

/** The lowered name of a field. A record's accessor takes the plain name. */
export const nameOfField = (name: string, owner: JavaClass | null | undefined): string =>
  owner?.components.includes(name) ? `${name}$` : name;

const typesOf = (method: Syntax): string[] =>
  childrenOf(field(method, 'parameters')).map((param) => plainType(field(param, 'type')));

/** The overload with the most parameters keeps the plain name; the others get a suffix. */
function nameAmong(name: string, overloads: Method['overloads'], chosen?: readonly string[]): string {
  const [longest] = overloads.toSorted((a, b) => b.length - a.length);
  return !chosen || chosen === longest ? name : `${name}$${overloads.indexOf(chosen)}`;
}

/** The lowered name of a method. */
export function nameOfMethod(method: Syntax, owner: JavaClass | null): string {
  const name = nameIn(method);
  const overloads = owner?.methods.get(name)?.overloads ?? [];
  const own = overloads.find((each) => each.join() === typesOf(method).join());
  return nameAmong(name, overloads, own);
}

/** Resolves an overload by argument count, then by the argument types that are evident. */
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
  'catch_formal_parameter',
  'resource',
  'variable_declarator',
  'enhanced_for_statement',
];

/** All names declared in a method or initialiser. */
export const localsOf = (method: Syntax): ReadonlySet<string> =>
  new Set([
    ...method.descendantsOfType(LOCALS).map(nameIn),
    ...method
      .descendantsOfType('lambda_expression')
      .flatMap(parameterNamesOf)
      .map(({ text }) => text),
  ]);

/** The names of the parameters of a lambda or a method. */
export function parameterNamesOf(fn: Syntax): Syntax[] {
  const params = field(fn, 'parameters');
  if (params?.type === 'identifier') return [params];
  return childrenOf(params).map((each) => field(each, 'name') ?? each);
}
