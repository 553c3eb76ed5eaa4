/** Indexes a class body once, so that a run pays only for the methods that it uses. */
import { tracked } from '../caches.ts';
import type { ClassNode, FunctionNode, Node, TSESTree } from '../syntax.ts';
import { keyName } from './classes.ts';
import type { Scope } from './scope.ts';
import { functionValue } from './statements.ts';
import type { Value } from './values.ts';

interface ClassLayout {
  readonly constructorNode: TSESTree.MethodDefinition | undefined;
  /** Instance methods with a fixed name. */
  readonly methods: ReadonlyMap<string, FunctionNode>;
  /** Fields, accessors, static members and computed methods. */
  readonly otherMembers: readonly TSESTree.ClassElement[];
  readonly isDecorated: boolean;
}

export const layoutOf = tracked((node: ClassNode): ClassLayout => {
  const methods = new Map<string, FunctionNode>();
  const otherMembers: TSESTree.ClassElement[] = [];
  let constructorNode: TSESTree.MethodDefinition | undefined;
  for (const member of node.body.body) {
    if (member.type !== 'MethodDefinition') otherMembers.push(member);
    else if (member.kind === 'constructor') constructorNode ??= member;
    else if (member.kind !== 'method' || member.static || member.computed) otherMembers.push(member);
    else if (member.value.type === 'FunctionExpression') methods.set(keyName(member.key), member.value);
  }
  return {
    constructorNode,
    methods,
    otherMembers,
    isDecorated: [node, ...node.body.body].some(hasDecorators),
  };
});

/** The properties of a prototype. Each method is created when it is first read. */
export class LazyMethods extends Map<string, Value> {
  private readonly methods: ClassLayout['methods'];
  private readonly scope: Scope;

  constructor(node: ClassNode, scope: Scope) {
    super();
    this.methods = layoutOf(node).methods;
    this.scope = scope;
  }

  override has(name: string): boolean {
    return super.has(name) || this.methods.has(name);
  }

  override get(name: string): Value | undefined {
    const method = !super.has(name) && this.methods.get(name);
    if (method) this.set(name, functionValue(method, this.scope));
    return super.get(name);
  }

  override [Symbol.iterator](): MapIterator<[string, Value]> {
    for (const name of this.methods.keys()) this.get(name);
    return super.entries();
  }
}

/** JavaScript-only parsers omit `decorators`. */
export const decoratorsOf = (node: Node): readonly TSESTree.Decorator[] =>
  (node as Partial<ClassNode>).decorators ?? [];

export const hasDecorators = (node: Node): boolean => decoratorsOf(node).length > 0;
