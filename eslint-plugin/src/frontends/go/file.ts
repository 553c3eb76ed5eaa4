/** The symbol tables of a Go file. */
import { listImports, type ImportSpec } from './aliases.ts';
import { definitionOf, indexDefinitions, type Definitions } from './definitions.ts';
import type { Tree } from '../tree.ts';
import { SCRIPT_CONSTRUCTOR } from './clients.ts';
import { addImpliedLibrary, libraryIn } from './libraries.ts';
import type { Packages } from './module.ts';
import { packageOf, type Package } from './package.ts';
import { closest, field, childrenOf, fieldText, type Syntax } from '../syntax.ts';

export interface GoFile {
  readonly tree: Tree;
  readonly imports: readonly ImportSpec[];
  /** Structs, and other types with methods in this file. */
  readonly types: ReadonlyMap<string, GoType>;
  /** Method names by receiver type. */
  readonly methods: ReadonlyMap<string, ReadonlySet<string>>;
  /** Declared types of parameters, receivers and fields, without pointers. */
  readonly typeOf: ReadonlyMap<string, string>;
  readonly origins: Definitions;
  /** Functions that return a go-redis command object, with its type. */
  readonly commands: ReadonlyMap<string, string>;
  /** True if the file tests for the nil-reply error or contains a script. */
  readonly testsForNil: boolean;
  /** Variables and fields that hold scripts. */
  readonly scripts: ReadonlySet<string>;
  /** The imported lock library. */
  readonly library: string | null;
  /** Declarations in the other files of the package. */
  readonly others: Package;
  /** Imported packages of the same module, by local name. */
  readonly packages: Packages;
  /** Results of the enclosing function. */
  readonly results: readonly Result[];
}

interface GoType {
  /** The declaration, or else the first method. */
  readonly at: Syntax;
  /** Field types in declaration order. */
  readonly fields: ReadonlyMap<string, string>;
}

export interface Result {
  readonly at: Syntax;
  /** Null for an unnamed result. */
  readonly name: string | null;
  readonly type: string;
}

export const statementsIn = (block: Syntax): Syntax[] =>
  childrenOf(block).flatMap((part) => (part.type === 'statement_list' ? childrenOf(part) : [part]));

/** The items of an expression list, or the single expression. */
export const itemsOf = (node: Syntax | null): Syntax[] =>
  node?.type === 'expression_list' ? childrenOf(node) : node ? [node] : [];

export const plainType = (type: Syntax | null): string => (type?.text ?? '').replace(/^[*&\s]+|\[.*$/gs, '');

const NAMED = ['parameter_declaration', 'variadic_parameter_declaration', 'field_declaration', 'var_spec'];

export function indexFile(root: Syntax, tree: Tree, others: Package, packages: Packages): GoFile {
  const types = new Map<string, GoType>();
  for (const spec of root.descendantsOfType('type_spec'))
    if (field(spec, 'type')?.type === 'struct_type')
      types.set(fieldText(spec, 'name'), { at: spec, fields: fieldsOf(spec) });
  const methods = new Map<string, Set<string>>();
  for (const method of root.descendantsOfType('method_declaration')) {
    const owner = receiverOf(method).type;
    methods.set(owner, (methods.get(owner) ?? new Set()).add(fieldText(method, 'name')));
    if (!types.has(owner)) types.set(owner, { at: method, fields: new Map() });
  }
  const implementations = findImplementations(root, methods);
  const typeOf = new Map<string, string>();
  for (const declared of root.descendantsOfType(NAMED)) {
    const type = plainType(field(declared, 'type'));
    if (!type) continue;
    for (const name of declared.childrenForFieldName('name'))
      typeOf.set(name.text, implementations.get(type) ?? type);
  }
  const imports = addImpliedLibrary(root, listImports(root));
  return {
    tree,
    imports,
    types,
    methods,
    typeOf,
    origins: indexDefinitions(root),
    commands: new Map([...others.commands, ...packageOf(new Map([['', root.text]])).commands]),
    testsForNil: /\b(?:Nil|ErrNil|IsRedisNil|IsValkeyNil|redis\.p?call)\b/.test(root.text),
    scripts: scriptsIn(root),
    library: libraryIn(imports),
    others,
    packages,
    results: [],
  };
}

const fieldsOf = (spec: Syntax): ReadonlyMap<string, string> =>
  new Map(
    spec.descendantsOfType('field_declaration').flatMap((each) => {
      const type = fieldText(each, 'type');
      return each.childrenForFieldName('name').map(({ text }) => [text, type] as const);
    }),
  );

const HOLDERS = ['var_spec', 'short_var_declaration', 'assignment_statement', 'keyed_element'];

/** `var unlock = redis.NewScript(…)`, `&Locker{unlock: redis.NewScript(…)}` */
function scriptsIn(root: Syntax): ReadonlySet<string> {
  const factories = root
    .descendantsOfType('call_expression')
    .filter((call) => SCRIPT_CONSTRUCTOR.test(fieldText(call, 'function')));
  return new Set(
    factories.map((call) => closest(call, HOLDERS)?.firstNamedChild?.text.split('.').at(-1) ?? ''),
  );
}

/** Maps each interface of the file to a type that implements it. */
function findImplementations(root: Syntax, methods: GoFile['methods']): ReadonlyMap<string, string> {
  return new Map(
    root.descendantsOfType('type_spec').flatMap((spec): [string, string][] => {
      const wanted =
        field(spec, 'type')?.type === 'interface_type' ? spec.descendantsOfType('method_elem') : [];
      const names = wanted.map((method) => fieldText(method, 'name'));
      const [type] =
        [...methods].find(([, own]) => names.length > 0 && names.every((name) => own.has(name))) ?? [];
      return type === undefined ? [] : [[fieldText(spec, 'name'), type]];
    }),
  );
}

export function resultsOf(fn: Syntax): Result[] {
  const result = field(fn, 'result');
  if (result?.type !== 'parameter_list') return result ? [{ at: result, name: null, type: result.text }] : [];
  return childrenOf(result).flatMap((declaration): Result[] => {
    const type = fieldText(declaration, 'type');
    const names = declaration.childrenForFieldName('name');
    if (names.length === 0) return [{ at: declaration, name: null, type }];
    return names.map((at) => ({ at, name: at.text, type }));
  });
}

export function receiverOf(method: Syntax): { name: string | null; type: string } {
  const [receiver] = childrenOf(field(method, 'receiver'));
  return { name: field(receiver, 'name')?.text ?? null, type: plainType(field(receiver, 'type')) };
}

/** Name heuristic for contexts. go-zero's `svcCtx` holds clients and is excluded. */
const CONTEXT =
  /(?:^|\.)(?!svc)\w*ctx$|^ctx\w+$|(?:^|\.)context$|^(?:context|gctx)\.\w+\(.*\)$|\.(?:user|get)?(?:context|ctx)\(\)$/is;

/** `gin.Context` implements `context.Context`. */
export const isContextType = (type: string): boolean => /^(?:context|gin)\.Context$|^g\.Ctx$/.test(type);

/** Context parameters and arguments are dropped during lowering. */
export function isContext(node: Syntax, file: GoFile): boolean {
  const origin = definitionOf(node, file);
  if (origin?.value && CONTEXT.test(origin.value.text)) return true;
  const type = origin ? origin.type : file.typeOf.get((field(node, 'field') ?? node).text);
  return type ? isContextType(type) : CONTEXT.test(node.text);
}

/** Also accepts web framework contexts, which a Redis command uses only for cancellation. */
export const isAnyContext = (node: Syntax, file: GoFile): boolean =>
  isContext(node, file) || (file.typeOf.get(node.text)?.endsWith('Context') ?? false);
