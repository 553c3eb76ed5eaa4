/**
 * Finds the class or library behind an expression from type annotations alone (class hierarchy analysis): those of fields,
 * parameters, variables, getters and results, across imports. An interface stands for its one implementation that may acquire a
 * lock, or else for an object that an importer of the file defines. Generics, mapped types and inference other than from an initialiser are left out.
 */
import type { Files, Resolve, SourceFile } from '../interpreter/files.js';
import { isLibrary } from '../knowledge/libraries.js';
import { importsClient } from '../models/redis/packages.js';
import {
  ancestorsOf,
  boundNames,
  isFunction,
  nodesWithin,
  propertyName,
  unwrapExpression,
  type Node,
  type TSESTree,
} from '../syntax.js';
import { prescan } from './prescan/index.js';
import { exportsIn, importsOf } from './prescan/module-bindings.js';
import { typeNameIn } from './prescan/type-names.js';

export interface TypeHost {
  /** Also resolves the modules that are not worth executing. */
  readonly resolve: Resolve;
  /** Specifiers, relative to `from`, of the files that may implement a type of this name. */
  readonly implementersOf: (from: string, name: string) => readonly string[];
  /** The same for the files that import `from`, and may hand it an object with this method. */
  readonly providersOf: (from: string, method: string) => readonly string[];
}

/** A lock library, or a top-level class or an object literal of the project. */
export type Receiver =
  | { readonly library: string }
  | { readonly file: SourceFile; readonly name: string }
  | { readonly file: SourceFile; readonly object: Node };

/** A declaration, type or expression, with the file whose names it uses. */
interface Located {
  readonly file: SourceFile;
  readonly node: Node;
}

/** A class, an interface or a type literal; a string names a lock library. */
type Type = Located | string | null;

/** Ends cycles of aliases, re-exports and superclasses. */
const MAX_LOOKUPS = 60;

export class DeclaredTypes {
  /** The expressions that have no receiver, perhaps only because the search reached its limit. */
  readonly cutShort: Node[] = [];
  private readonly files: Files;
  private readonly host: TypeHost | undefined;
  private readonly receivers = new Map<Node, Receiver | null>();
  private lookups = 0;
  private refusedLookups = 0;

  constructor(files: Files, host: TypeHost | undefined) {
    this.files = files;
    this.host = host;
  }

  /** @param method the called method; null if the receiver comes from a package, so that no file of the project provides it */
  receiverOf(file: SourceFile, expression: Node, method: string | null): Receiver | null {
    let receiver = this.receivers.get(expression);
    if (receiver === undefined) {
      const { refusedLookups } = this;
      this.lookups = 0;
      const type = this.typeOf({ file, node: expression });
      receiver = typeof type === 'string' ? { library: type } : type && this.classOf(type);
      const isClass = typeof type === 'object' && type?.node.type === 'ClassDeclaration';
      if (method !== null && !isClass) receiver ??= this.providedTo(file, method);
      if (!receiver && this.refusedLookups > refusedLookups) this.cutShort.push(expression);
      this.receivers.set(expression, receiver);
    }
    return receiver;
  }

  /** The only class or object in the file's importers that has the method, and a method that acquires. */
  private providedTo({ path }: SourceFile, method: string): Receiver | null {
    const files = (this.host?.providersOf(path, method) ?? []).flatMap(
      (source) => this.files.find(path, source) ?? [],
    );
    const [only, another] = files.flatMap((file) =>
      [...new Set([...prescan(file.program).lockCalls].flatMap(ancestorsOf))].flatMap(
        (node): Receiver | [] => {
          const members = node.type === 'ObjectExpression' ? node.properties : membersOf(node);
          if (!members.some((member) => nameOfMember(member) === method)) return [];
          return node.type === 'ClassDeclaration' && node.id
            ? { file, name: node.id.name }
            : { file, object: node };
        },
      ),
    );
    return another ? null : (only ?? null);
  }

  private mayLookUp(): boolean {
    if (++this.lookups > MAX_LOOKUPS) this.refusedLookups++;
    return this.lookups <= MAX_LOOKUPS;
  }

  /** The type of a value. A function has the type of its result, and a class that of its instances. */
  private typeOf(value: Type): Type {
    if (value === null || typeof value === 'string') return value;
    if (!this.mayLookUp()) return null;
    const { file, node } = value;
    const of = (next: Node | null | undefined): Type => (next ? this.typeOf({ file, node: next }) : null);
    const annotation =
      'returnType' in node ? node.returnType : 'typeAnnotation' in node && node.typeAnnotation;
    if (annotation) return this.resolveType(file, annotation);
    switch (node.type) {
      case 'Identifier':
        return this.typeOf(this.findVariable(file, node));
      case 'ThisExpression':
        return of(ancestorsOf(node).find(({ type }) => type === 'ClassDeclaration'));
      case 'MemberExpression':
        return this.typeOfMember(of(node.object), propertyName(node) ?? '');
      case 'CallExpression':
      case 'NewExpression':
        return of(node.callee);
      case 'AwaitExpression':
        return of(node.argument);
      case 'ChainExpression':
      case 'TSNonNullExpression':
        return of(node.expression);
      case 'VariableDeclarator':
        return of(node.id.typeAnnotation ? node.id : node.init);
      case 'MethodDefinition':
      case 'PropertyDefinition':
        return of(node.value);
      case 'Property':
        // `{ store }: Options`
        return this.typeOfMember(of(node.parent), propertyName(node) ?? '');
      case 'ObjectPattern':
        return node.parent.type === 'VariableDeclarator' ? of(node.parent.init) : null;
      case 'ClassDeclaration':
      case 'TSInterfaceDeclaration':
        return value;
      default:
        return null;
    }
  }

  private resolveType(file: SourceFile, type: Node): Type {
    const inner = type.type === 'TSTypeAnnotation' ? type.typeAnnotation : type;
    if (inner.type === 'TSTypeLiteral') return { file, node: inner };
    if (inner.type === 'TSFunctionType') return this.typeOf({ file, node: inner });
    const name = typeNameIn(inner);
    return name === null ? null : this.typeOf(this.findTopLevel(file, name));
  }

  private typeOfMember(owner: Type, name: string): Type {
    if (owner === null || typeof owner === 'string') return null;
    const { file, node } = owner;
    const member = membersOf(node).find((each) => nameOfMember(each) === name);
    if (member) return this.typeOf({ file, node: member });
    const [base] = supertypesOf(node);
    return base ? this.typeOfMember(this.typeOf(this.findTopLevel(file, base)), name) : null;
  }

  /** The declaration of the variable or parameter that an identifier reads. */
  private findVariable(file: SourceFile, identifier: TSESTree.Identifier): Type {
    const { name } = identifier;
    for (const scope of ancestorsOf(identifier)) {
      const declared = isFunction(scope)
        ? scope.params
        : scope.type === 'BlockStatement'
          ? declaratorsIn(scope)
          : [];
      const found = declared.find((each) => boundNames('id' in each ? each.id : each).includes(name));
      const node = found && bindingIn(found, name);
      if (found) return node && node !== identifier ? { file, node } : null;
    }
    return this.findTopLevel(file, name);
  }

  private findTopLevel(file: SourceFile, name: string): Type {
    for (const { source, aliases, isReexport } of importsOf(file.program)) {
      const [imported] = [...aliases].find(([, local]) => local === name) ?? [];
      if (imported !== undefined && !isReexport) return this.findExport(file, source, imported);
    }
    const node = declarationsIn(file).find(
      (each) => 'id' in each && boundNames(each.id as Node | null)[0] === name,
    );
    return node ? { file, node } : null;
  }

  private findExport(from: SourceFile, source: string, name: string): Type {
    if (isLibrary(source)) return source;
    if (!this.mayLookUp()) return null;
    const file = this.files.find(from.path, source) ?? this.host?.resolve(from.path, source);
    if (!file) return null;
    const [binding] = exportsIn(file.program).find(([, exported]) => exported === name) ?? [];
    if (binding === 'default') return defaultExportOf(file);
    if (binding !== undefined) return this.findTopLevel(file, binding);
    const reExports = importsOf(file.program).filter(({ isReexport }) => isReexport);
    for (const { source: next, aliases } of reExports)
      for (const [imported, exported] of aliases)
        if (exported === name) return this.findExport(file, next, imported);
    const stars = reExports.flatMap((each) => (each.aliases.get('*') === '*' ? each.source : []));
    return this.files
      .findStars(file.path, stars, name)
      .reduce<Type>((found, star) => found ?? this.findExport(file, star, name), null);
  }

  /** The class itself if it may acquire a lock, or else its only subtype that may. */
  private classOf(type: Located): Receiver | null {
    const [name] = 'id' in type.node ? boundNames(type.node.id) : [];
    if (name === undefined) return null;
    const isAbstract = type.node.type !== 'ClassDeclaration' || type.node.abstract;
    if (!isAbstract) return mayAcquire(type) ? { file: type.file, name } : null;
    const others = (this.host?.implementersOf(type.file.path, name) ?? []).flatMap(
      (source) => this.files.find(type.file.path, source) ?? [],
    );
    const subtypes = [type.file, ...others].flatMap((file) =>
      declarationsIn(file).flatMap((node) =>
        node.type === 'ClassDeclaration' &&
        node.id &&
        mayAcquire({ file, node }) &&
        this.extends({ file, node }, type)
          ? { file, name: node.id.name }
          : [],
      ),
    );
    // An in-memory twin has lock methods too.
    const [only, another] =
      subtypes.length > 1 ? subtypes.filter(({ file }) => reachesRedis(file)) : subtypes;
    return another ? null : (only ?? null);
  }

  private extends({ file, node }: Located, type: Located): boolean {
    this.lookups = 0;
    return supertypesOf(node).some((name) => {
      const base = this.findTopLevel(file, name);
      return (
        typeof base === 'object' &&
        base?.file.path === type.file.path &&
        base.node.range[0] === type.node.range[0]
      );
    });
  }
}

const mayAcquire = ({ file, node }: Located): boolean =>
  nodesWithin(node, prescan(file.program).acquireCalls).length > 0;

const reachesRedis = ({ program }: SourceFile): boolean =>
  importsClient(program) || importsOf(program).some(({ source }) => isLibrary(source));

const declaratorsIn = ({ body }: TSESTree.BlockStatement): Node[] =>
  body.flatMap((statement) => (statement.type === 'VariableDeclaration' ? statement.declarations : []));

const declarationsIn = ({ program }: SourceFile): Node[] =>
  program.body.flatMap((statement): Node[] => {
    const node = 'declaration' in statement ? statement.declaration : statement;
    return node?.type === 'VariableDeclaration' ? node.declarations : node ? [node] : [];
  });

function defaultExportOf(file: SourceFile): Located | null {
  const statement = file.program.body.find((each) => each.type === 'ExportDefaultDeclaration');
  return statement ? { file, node: statement.declaration } : null;
}

/** The part of a parameter or declarator that carries a name's type. Null if it has none. */
function bindingIn(declared: Node, name: string): Node | null {
  if (declared.type === 'TSParameterProperty') return bindingIn(declared.parameter, name);
  if (declared.type === 'AssignmentPattern') return bindingIn(declared.left, name);
  const target = declared.type === 'VariableDeclarator' ? declared.id : declared;
  if (target.type === 'Identifier') return target !== declared || target.typeAnnotation ? declared : null;
  const properties = target.type === 'ObjectPattern' ? target.properties : [];
  return properties.find((each) => each.type === 'Property' && nameOfMember(each.value) === name) ?? null;
}

/** Includes a constructor's parameter properties. */
function membersOf(type: Node): Node[] {
  if (type.type === 'TSTypeLiteral') return type.members;
  if (type.type !== 'ClassDeclaration' && type.type !== 'TSInterfaceDeclaration') return [];
  return type.body.body.flatMap((member): Node[] =>
    member.type === 'MethodDefinition' && member.kind === 'constructor'
      ? member.value.params.flatMap((param) =>
          param.type === 'TSParameterProperty' ? (bindingIn(param, boundNames(param)[0] ?? '') ?? []) : [],
        )
      : [member],
  );
}

const nameOfMember = (member: Node): string =>
  'key' in member && 'computed' in member
    ? (propertyName(member) ?? '')
    : member.type === 'Identifier'
      ? member.name
      : '';

/** The superclass comes first. JavaScript-only parsers omit `implements`. */
function supertypesOf(node: Node): string[] {
  const { superClass, implements: interfaces = [] } = node as Partial<TSESTree.ClassDeclaration>;
  const heritage = node.type === 'TSInterfaceDeclaration' ? node.extends : interfaces;
  return [superClass, ...heritage.map(({ expression }) => expression)].flatMap((base) =>
    base ? boundNames(unwrapExpression(base)) : [],
  );
}
