/** Declared types in a Java file. */
import type { Node as Syntax } from 'web-tree-sitter';
import { initializerOf } from '../../../frontends/java/file.ts';
import { childrenOf, field } from '../../../frontends/syntax.ts';
import { binderOf, findDefinitions } from '../bindings.ts';
import { calleeText, findFunctions, scopeOf } from '../nodes.ts';

/** The type of a variable, field or own method call, without spaces; empty if it is unknown or ambiguous. */
export function typeOfExpression(node: Syntax): string {
  const types = new Set(
    findTypedDeclarations(node).map((each) => field(each, 'type')?.text.replace(/\s/g, '') ?? ''),
  );
  return types.size === 1 ? [...types].join() : '';
}

const withoutThis = (name: string): string => name.replace(/^this\./, '');

function findTypedDeclarations(node: Syntax): Syntax[] {
  if (node.type === 'method_invocation') return findFunctions(withoutThis(calleeText(node)), node);
  const declarationsIn = (scope: Syntax, name: string): Syntax[] =>
    findDefinitions(name, scope)
      .flatMap((each) => binderOf(each) ?? [])
      .filter(({ type }) => type !== 'assignment_expression')
      .map((binder) => (binder.type === 'variable_declarator' ? (binder.parent ?? binder) : binder));
  const local = declarationsIn(scopeOf(node), node.text);
  if (local.length > 0) return local;
  const inFile = declarationsIn(node.tree.rootNode, withoutThis(node.text));
  return inFile.filter(({ type }) => type === 'field_declaration');
}

export function isString(node: Syntax): boolean {
  if (node.type === 'binary_expression')
    return field(node, 'operator')?.text === '+' && childrenOf(node).some(isString);
  const callee = node.type === 'method_invocation' ? calleeText(node) : '';
  if (node.type === 'string_literal' || /^String\.(?:valueOf|format|join)$|\.toString$/.test(callee))
    return true;
  const type = typeOfExpression(node);
  const initial = type === 'var' ? initializerOf(node) : null;
  return initial ? isString(initial) : type === 'String';
}

export type JavaLibrary = 'jedis' | 'lettuce' | 'spring';

/** Client types whose keys and values can be strings. */
const CLIENT_TYPES: readonly (readonly [JavaLibrary, packageName: string, type: RegExp])[] = [
  [
    'spring',
    'org.springframework.data.redis.core',
    /^(?:StringRedisTemplate|Redis(?:Template|Operations)(?:<(?:String|Object),(?:String|Object|Serializable)>)?)$/,
  ],
  ['jedis', 'redis.clients.jedis', /^(?:Jedis(?:Cluster|Pooled)?|UnifiedJedis)$/],
  ['lettuce', 'io.lettuce.core', /^Redis(?:Cluster|AdvancedCluster)?Commands<String,String>$/],
];

/** Null also for a project class that has the name of a client. */
export function libraryOf(client: Syntax): JavaLibrary | null {
  const type = typeOfExpression(client);
  const [library, packageName] = CLIENT_TYPES.find(([, , pattern]) => pattern.test(type)) ?? [];
  if (!library) return null;
  const declaration = `^import ${packageName ?? ''}[a-z.]+(?:\\*|${type.replace(/<.*/, '')});`;
  return new RegExp(declaration, 'm').test(client.tree.rootNode.text) ? library : null;
}

/** Each `RedisTemplate` bean has serializers of its own, whatever its type arguments are. The other clients store UTF-8. */
export function encodingOf(client: Syntax): string {
  const type = typeOfExpression(client);
  const isText = libraryOf(client) !== 'spring' || type === 'StringRedisTemplate';
  return isText ? 'text' : `${type} ${withoutThis(client.text)}`;
}
