/** What the whole of a Go file says about the names in it. */
import type { Node as Syntax } from 'web-tree-sitter';
import { originOf, originsIn, type Origins } from './origins.js';
import type { Tree } from '../tree.js';
import { MAKES_SCRIPT } from './clients.js';
import { libraryIn } from './libraries.js';
import type { Packages } from './module.js';
import { packageOf, type Package } from './package.js';
import { field, partsOf } from '../syntax.js';

export interface GoFile {
  readonly tree: Tree;
  /** The types that have methods here or are made of fields. */
  readonly types: ReadonlyMap<string, GoType>;
  /** By the name of a type, those of its methods. */
  readonly methods: ReadonlyMap<string, ReadonlySet<string>>;
  /** The types of parameters, receivers and fields, as they are written without pointers. */
  readonly typeOf: ReadonlyMap<string, string>;
  readonly origins: Origins;
  /** The functions that bring a command, not yet its answer, with its type. */
  readonly commands: ReadonlyMap<string, string>;
  /** Does it ask whether an error means "there is nothing", or have a script that may answer so? */
  readonly asksForNil: boolean;
  /** The names that hold scripts. */
  readonly scripts: ReadonlySet<string>;
  /** The lock library that it imports. */
  readonly library: string | null;
  /** What the other files of the package declare. */
  readonly others: Package;
  /** Other packages of its module, by the names that it calls them. */
  readonly packages: Packages;
  /** What the function around brings. */
  readonly results: readonly Result[];
}

interface GoType {
  /** Where it is declared, or the first of its methods. */
  readonly at: Syntax;
  /** The types of its fields, in order. */
  readonly fields: ReadonlyMap<string, string>;
}

export interface Result {
  readonly at: Syntax;
  /** A bare `return` brings what has a name. */
  readonly name: string | null;
  readonly type: string;
}

export const statementsIn = (block: Syntax): Syntax[] =>
  partsOf(block).flatMap((part) => (part.type === 'statement_list' ? partsOf(part) : [part]));

/** Several values side by side, or one. */
export const itemsOf = (node: Syntax | null): Syntax[] =>
  node?.type === 'expression_list' ? partsOf(node) : node ? [node] : [];

export const plainType = (type: Syntax | null): string => (type?.text ?? '').replace(/^[*&\s]+|\[.*$/gs, '');

const NAMED = ['parameter_declaration', 'variadic_parameter_declaration', 'field_declaration', 'var_spec'];

export function surveyOf(root: Syntax, tree: Tree, others: Package, packages: Packages): GoFile {
  const types = new Map<string, GoType>();
  for (const spec of root.descendantsOfType('type_spec'))
    if (field(spec, 'type')?.type === 'struct_type')
      types.set(field(spec, 'name')?.text ?? '', { at: spec, fields: fieldsOf(spec) });
  const methods = new Map<string, Set<string>>();
  for (const method of root.descendantsOfType('method_declaration')) {
    const owner = receiverOf(method).type;
    methods.set(owner, (methods.get(owner) ?? new Set()).add(field(method, 'name')?.text ?? ''));
    if (!types.has(owner)) types.set(owner, { at: method, fields: new Map() });
  }
  const served = servedBy(root, methods);
  const typeOf = new Map<string, string>();
  for (const declared of root.descendantsOfType(NAMED)) {
    const type = plainType(field(declared, 'type'));
    if (!type) continue;
    for (const name of declared.childrenForFieldName('name')) typeOf.set(name.text, served.get(type) ?? type);
  }
  return {
    tree,
    types,
    methods,
    typeOf,
    origins: originsIn(root),
    commands: new Map([...others.commands, ...packageOf(new Map([['', root.text]])).commands]),
    asksForNil: /\b(?:Nil|ErrNil|IsRedisNil|IsValkeyNil|redis\.p?call)\b/.test(root.text),
    scripts: scriptsIn(root),
    library: libraryIn(root.text),
    others,
    packages,
    results: [],
  };
}

const fieldsOf = (spec: Syntax): ReadonlyMap<string, string> =>
  new Map(
    spec.descendantsOfType('field_declaration').flatMap((each) => {
      const type = field(each, 'type')?.text ?? '';
      return each.childrenForFieldName('name').map(({ text }) => [text, type] as const);
    }),
  );

const HOLDERS = new Set(['var_spec', 'short_var_declaration', 'assignment_statement', 'keyed_element']);

/** `var unlock = redis.NewScript(…)`, `&Locker{unlock: redis.NewScript(…)}` */
function scriptsIn(root: Syntax): ReadonlySet<string> {
  const makers = root
    .descendantsOfType('call_expression')
    .filter((call) => MAKES_SCRIPT.test(field(call, 'function')?.text ?? ''));
  return new Set(
    makers.map((call) => {
      let holder = call.parent;
      while (holder && !HOLDERS.has(holder.type)) holder = holder.parent;
      return holder?.firstNamedChild?.text.split('.').at(-1) ?? '';
    }),
  );
}

/** The interfaces of a file, each with the type that has all its methods. */
function servedBy(root: Syntax, methods: GoFile['methods']): ReadonlyMap<string, string> {
  return new Map(
    root.descendantsOfType('type_spec').flatMap((spec): [string, string][] => {
      const wanted =
        field(spec, 'type')?.type === 'interface_type' ? spec.descendantsOfType('method_elem') : [];
      const names = wanted.map((method) => field(method, 'name')?.text ?? '');
      const [type] =
        [...methods].find(([, own]) => names.length > 0 && names.every((name) => own.has(name))) ?? [];
      return type === undefined ? [] : [[field(spec, 'name')?.text ?? '', type]];
    }),
  );
}

export function resultsOf(fn: Syntax): Result[] {
  const result = field(fn, 'result');
  if (result?.type !== 'parameter_list') return result ? [{ at: result, name: null, type: result.text }] : [];
  return partsOf(result).flatMap((declaration): Result[] => {
    const type = field(declaration, 'type')?.text ?? '';
    const names = declaration.childrenForFieldName('name');
    if (names.length === 0) return [{ at: declaration, name: null, type }];
    return names.map((at) => ({ at, name: at.text, type }));
  });
}

export function receiverOf(method: Syntax): { name: string | null; type: string } {
  const [receiver] = partsOf(field(method, 'receiver'));
  return {
    name: (receiver && field(receiver, 'name')?.text) ?? null,
    type: plainType((receiver && field(receiver, 'type')) ?? null),
  };
}

/** go-zero's `svcCtx` holds clients. */
const CONTEXT =
  /(?:^|\.)(?!svc)\w*ctx$|^ctx\w+$|(?:^|\.)context$|^(?:context|gctx)\.\w+\(.*\)$|\.(?:user|get)?(?:context|ctx)\(\)$/is;

/** gin's is handed to whoever asks for a plain one. */
export const isContextType = (type: string): boolean => /^(?:context|gin)\.Context$|^g\.Ctx$/.test(type);

/** A context says how long to wait, and no more: functions are told here without it. */
export function isContext(node: Syntax, file: GoFile): boolean {
  const origin = originOf(node, file);
  if (origin?.value && CONTEXT.test(origin.value.text)) return true;
  const type = origin ? origin.type : file.typeOf.get((field(node, 'field') ?? node).text);
  return type ? isContextType(type) : CONTEXT.test(node.text);
}

/** That of a web framework is more, but says no more than that to a command. */
export const isAnyContext = (node: Syntax, file: GoFile): boolean =>
  isContext(node, file) || (file.typeOf.get(node.text)?.endsWith('Context') ?? false);
