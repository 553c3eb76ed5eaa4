/** Identifies the library of a Go receiver from declared types. */
import type { Node as Syntax } from 'web-tree-sitter';
import { readNeighbours } from '../../../frontends/files.ts';
import { listImports } from '../../../frontends/go/aliases.ts';
import { itemsOf, receiverOf, type GoFile } from '../../../frontends/go/file.ts';
import { childrenOf, closest, field } from '../../../frontends/syntax.ts';
import { binderOf, findDefinitions, findTopLevel } from '../bindings.ts';
import type { Source } from '../dialect.ts';
import { hasWord } from '../edits.ts';
import { enclosingFunction, methodName, nameOf, scopeOf } from '../nodes.ts';

export interface GoClient {
  readonly library: 'go-redis' | 'redigo';
  /** The import path. */
  readonly path: string;
}

/** Pipelines and transactions are missing on purpose: their commands have no reply yet. */
const LIBRARIES = [
  {
    library: 'go-redis',
    module: /^github\.com\/(?:redis\/go-redis|go-redis\/redis)(?:\/v[7-9])?$/,
    type: /^(?:\*\w+\.(?:Client|ClusterClient|Ring)|\w+\.(?:UniversalClient|Cmdable|New(?:Cluster|Failover|Universal)?Client))$/,
  },
  {
    library: 'redigo',
    module: /^github\.com\/(?:gomodule|garyburd)\/redigo\/redis$/,
    type: /^\*?\w+\.(?:Conn|Pool|Dial(?:URL)?)$/,
  },
] as const;

/** @param type a type, or the constructor that stands for it */
function clientOfType(type: Syntax | null): GoClient | null {
  if (!type) return null;
  const qualifier = /\w+(?=\.)/.exec(type.text)?.[0];
  const path = listImports(type.tree.rootNode).find(({ name }) => name === qualifier)?.path ?? '';
  const known = LIBRARIES.find((each) => each.module.test(path) && each.type.test(type.text));
  return known ? { library: known.library, path } : null;
}

/** Null unless every declaration that the expression may refer to is a client of the same library. */
export function identifyGoClient(node: Syntax, source: Source, file: GoFile, depth = 0): GoClient | null {
  if (depth > 4) return null;
  const follow = (next: Syntax | null | undefined): GoClient | null =>
    next ? identifyGoClient(next, source, file, depth + 1) : null;
  const callee = field(node, 'function');
  if (callee)
    return clientOfType(callee) ?? follow(methodName(node) === 'Get' ? field(callee, 'operand') : callee);
  const local =
    node.type === 'identifier' && enclosingFunction(node) ? findDefinitions(node.text, scopeOf(node)) : [];
  const declarations =
    local.length > 0 ? local.flatMap((each) => binderOf(each) ?? []) : findDeclarations(node, source, file);
  const [first = null, ...others] = declarations.map((declaration) => {
    const type = field(declaration, 'type') ?? field(declaration, 'result');
    if (type)
      return clientOfType(type.type === 'parameter_list' ? field(childrenOf(type)[0] ?? type, 'type') : type);
    const [value, other] = itemsOf(field(declaration, 'right') ?? field(declaration, 'value'));
    return other ? null : follow(value);
  });
  return others.every((other) => other?.path === first?.path) ? first : null;
}

const DECLARATIONS = [
  'field_declaration',
  'function_declaration',
  'method_declaration',
  'method_elem',
  'var_spec',
];

/** Fields, functions and package variables with the node's name. Only exported names can come from other packages. */
function findDeclarations(node: Syntax, source: Source, { packages }: GoFile): Syntax[] {
  const name = (field(node, 'field') ?? node).text;
  const qualifier = packages.get(field(node, 'operand')?.text ?? '');
  const imported =
    /^[A-Z]/.test(name) && node.type !== 'identifier' ? [...packages.values()].map(({ texts }) => texts) : [];
  const folders = qualifier ? [qualifier.texts] : [readNeighbours(source, '.go'), ...imported];
  const others = folders
    .flatMap((texts) => [...texts])
    .filter(([file, text]) => !file.endsWith('_test.go') && hasWord(text, name));
  const declarations = [
    ...(qualifier ? [] : [source.root]),
    ...others.map(([, text]) => source.parse(text)),
  ].flatMap((root) => findTopLevel(name, root, DECLARATIONS));
  if (qualifier || node.type === 'identifier')
    return declarations.filter(({ type }) => type === 'var_spec' || type === 'function_declaration');
  const receiver = receiverOf(scopeOf(node));
  const ownFields = declarations.filter(
    (each) => nameOf(closest(each, ['type_spec']) ?? each) === receiver.type,
  );
  return receiver.name === field(node, 'operand')?.text && ownFields.length > 0 ? ownFields : declarations;
}
