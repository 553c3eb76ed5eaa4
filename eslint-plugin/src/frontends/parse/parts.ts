/**
 * Divides a script into the parts that results depend on: each outermost block, which is mostly a function's body, and the outline,
 * which is all the rest. A part is named after the declarations around it, so its name survives edits elsewhere in the file.
 */
import { isOfType, propertyName } from 'lockproof-engine/syntax';
import type { Node, SourceCode, TSESTree } from '../../support/types.ts';

export interface Parts {
  /** The outermost blocks, in source order. */
  readonly bodies: ReadonlyMap<TSESTree.BlockStatement, string>;
  /** The program, and the classes, class bodies and interface bodies of the outline. */
  readonly containers: ReadonlyMap<Node, string>;
}

/** The name of the program among the containers. */
export const PROGRAM = 'Program';

export function listParts({ ast, visitorKeys }: Pick<SourceCode, 'ast' | 'visitorKeys'>): Parts {
  const bodies = new Map<TSESTree.BlockStatement, string>();
  const containers = new Map<Node, string>();
  const counts = new Map<string, number>();
  const numbered = (name: string): string => {
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    return `${name}#${count}`;
  };
  const visit = (node: Node, outer: string): void => {
    if (node.type === 'BlockStatement') return void bodies.set(node, numbered(outer));
    const declared = 'key' in node ? node.key : 'id' in node ? node.id : null;
    const name = declared ? `${outer}.${propertyName(declared) ?? ''}` : outer;
    if (CONTAINERS.has(node.type))
      containers.set(node, node === ast ? PROGRAM : numbered(`${node.type} ${name}`));
    for (const key of visitorKeys[node.type] ?? []) {
      const child = node[key as keyof Node] as unknown as Node | (Node | null)[] | null | undefined;
      if (Array.isArray(child)) {
        for (const item of child) if (item) visit(item, name);
      } else if (child) visit(child, name);
    }
  };
  visit(ast, '');
  return { bodies, containers };
}

const CONTAINERS: ReadonlySet<string> = new Set([
  'Program',
  'ClassDeclaration',
  'ClassExpression',
  'ClassBody',
  'TSInterfaceBody',
]);

/** The declarations of a container; empty for a class, whose body has them. */
export const membersIn = (node: Node): readonly Node[] =>
  isOfType(node, 'Program', 'ClassBody', 'TSInterfaceBody') ? node.body : [];
