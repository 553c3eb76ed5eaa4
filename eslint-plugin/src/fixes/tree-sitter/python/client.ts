/** Identifies a Python receiver by following assignments, annotations, return values and imports. */
import type { Node as Syntax } from 'web-tree-sitter';
import { moduleFinder } from '../../../frontends/python/imports.ts';
import { childrenOf, field } from '../../../frontends/syntax.ts';
import { binderOf, isDeclaredGlobal } from '../bindings.ts';
import type { Source } from '../dialect.ts';
import { enclosingClass, enclosingFunction, findMentions, isNull, nameOf, scopeOf } from '../nodes.ts';
import { listPythonImports } from './imports.ts';

/** `untyped` is a parameter without an annotation. */
type ClientKind = 'djangoCache' | 'other' | 'redis' | 'untyped';

const REDIS_CLIENT =
  /^(?:(?:redis|valkey)(?:\.asyncio)?(?:\.client|\.cluster)?\.(?:(?:Strict)?(?:Redis|Valkey)(?:Cluster)?(?:\.from_(?:url|pool))?|from_url)|aioredis\.from_url|django_redis\.get_redis_connection)$/;
const MAX_DEPTH = 12;

interface Lookup {
  readonly source: Source;
  /** The file of the node that is being resolved. */
  readonly path: string;
  readonly depth: number;
}

export const classifyReceiver = (receiver: Syntax, source: Source): ClientKind =>
  classify(receiver, { source, path: source.path, depth: 0 });

function combine(kinds: readonly ClientKind[]): ClientKind {
  const [first = 'other'] = kinds;
  if (kinds.every((kind) => kind === first)) return first;
  return kinds.every((kind) => kind === 'redis' || kind === 'untyped') ? 'untyped' : 'other';
}

const classifyAll = (nodes: readonly (Syntax | null)[], lookup: Lookup): ClientKind =>
  combine(nodes.flatMap((node) => (node && !isNull(node) ? [classify(node, lookup)] : [])));

/** A class, a function and a call all stand for the value that they produce. */
function classify(node: Syntax, outer: Lookup): ClientKind {
  const lookup = { ...outer, depth: outer.depth + 1 };
  if (lookup.depth > MAX_DEPTH) return 'other';
  switch (node.type) {
    case 'await':
    case 'binary_operator':
    case 'boolean_operator':
    case 'parenthesized_expression':
    case 'type':
    case 'type_parameter':
    case 'union_type':
      return classifyAll(childrenOf(node), lookup);
    case 'generic_type':
    case 'subscript':
      return /^(?:typing\.)?Optional\[/.test(node.text)
        ? classifyAll(childrenOf(node).slice(1), lookup)
        : 'other';
    case 'call':
      return classifyAll([field(node, 'function')], lookup);
    case 'assignment':
    case 'typed_default_parameter':
    case 'typed_parameter':
      return classifyAll([field(node, 'type') ?? field(node, 'right')], lookup);
    case 'default_parameter':
    case 'parameters':
      return 'untyped';
    case 'function_definition': {
      const type = field(node, 'return_type');
      const results = node.descendantsOfType('return_statement').map((each) => each.firstNamedChild);
      return classifyAll(type ? [type] : results, lookup);
    }
    case 'attribute':
    case 'identifier':
      return classifyName(node, lookup);
    default:
      return 'other';
  }
}

/** True for `client = None`, which says nothing about the later value. */
const isPlaceholder = (binder: Syntax): boolean =>
  binder.type === 'assignment' && !field(binder, 'type') && field(binder, 'right')?.type === 'none';

const findBindings = (name: string, scope: Syntax): Syntax[] =>
  findMentions(name, scope, ['identifier', 'attribute'])
    .flatMap((each) => (each.parent?.type === 'function_definition' ? each.parent : (binderOf(each) ?? [])))
    .filter((binder) => !isPlaceholder(binder));

function classifyName(node: Syntax, lookup: Lookup): ClientKind {
  const [head = '', member = '', ...rest] = node.text.split('.');
  const type = enclosingClass(node);
  if (type && /^(?:self|cls)$/.test(head) && rest.length === 0) return classifyMember(member, type, lookup);
  const parts = enclosingFunction(node) ? ['body', 'parameters'] : [];
  const local = parts.flatMap((part) => findBindings(head, field(scopeOf(node), part) ?? node));
  if (local.length > 0) return member === '' ? classifyAll(local, lookup) : 'other';
  return classifyGlobal(node.text, node.tree.rootNode, lookup);
}

function classifyMember(name: string, type: Syntax, lookup: Lookup): ClientKind {
  const assigned = ['self', 'cls'].flatMap((owner) => findBindings(`${owner}.${name}`, type));
  const declared = findBindings(name, type).filter((each) => !enclosingFunction(each));
  return classifyAll([...assigned, ...declared], lookup);
}

function classifyGlobal(dotted: string, root: Syntax, lookup: Lookup): ClientKind {
  const [head = '', ...members] = dotted.split('.');
  const isGlobal = (binder: Syntax): boolean =>
    enclosingFunction(binder) ? isDeclaredGlobal(head, scopeOf(binder)) : !enclosingClass(binder);
  const bindings = findBindings(head, root).filter(isGlobal);
  if (bindings.length > 0 && members.length === 0) return classifyAll(bindings, lookup);
  const type = root.descendantsOfType('class_definition').find((each) => nameOf(each) === head);
  if (type) return classifyMember(members.join('.'), type, lookup);
  const imported = listPythonImports(root).filter(({ local }) => local === head);
  return combine(imported.map(({ qualified }) => classifyImport([qualified, ...members].join('.'), lookup)));
}

function classifyImport(qualified: string, { source, path, depth }: Lookup): ClientKind {
  if (REDIS_CLIENT.test(qualified)) return 'redis';
  if (qualified === 'django.core.cache.cache') return 'djangoCache';
  const find = moduleFinder({ path, files: source.files });
  if (depth >= MAX_DEPTH) return 'other';
  for (let dot = qualified.lastIndexOf('.'); dot > 0; dot = qualified.lastIndexOf('.', dot - 1)) {
    const home = find(qualified.slice(0, dot));
    if (home === null) continue;
    const root = source.parse(source.files.readText(home) ?? '');
    return classifyGlobal(qualified.slice(dot + 1), root, { source, path: home, depth: depth + 1 });
  }
  return 'other';
}
