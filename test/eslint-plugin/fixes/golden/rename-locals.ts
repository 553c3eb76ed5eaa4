/** Gives meaningless names to the variables, parameters and functions that no other file can see. */
import { analyze, DefinitionType, type Variable } from '@typescript-eslint/scope-manager';
import { AST_NODE_TYPES, type TSESTree } from '@typescript-eslint/utils';
import { parse } from 'eslint-plugin-lockproof/project';

/** Above the numbers in names that stay, such as the `v4` that is imported from uuid. */
const FIRST_NUMBER = 10;

/** Lines stay where they are. */
export function renameLocals(path: string, text: string, keep: readonly string[]): string {
  const { scopes } = analyze(parse(path, text), { sourceType: 'module', lib: [] });
  const newNames = new Map<string, string>();
  // A helper's marker names its parameter, so a rename would have to change the comment too.
  const marked = [...text.matchAll(/lockproof: optional ([\w$]+)/g)].map(([, name]) => name);
  const edits = new Map<number, [end: number, text: string]>();
  for (const variable of scopes.flatMap(({ variables }) => variables)) {
    const { name, identifiers, references } = variable;
    if (!isLocal(variable) || keep.includes(name) || marked.includes(name)) continue;
    // Equal names stay equal, so that shadowing is kept.
    const newName = newNames.get(name) ?? `v${FIRST_NUMBER + newNames.size}`;
    newNames.set(name, newName);
    for (const node of [...identifiers, ...references.map(({ identifier }) => identifier)])
      edits.set(node.range[0], [node.range[0] + name.length, respell(node, name, newName)]);
  }
  return [...edits]
    .sort(([a], [b]) => b - a)
    .reduce((result, [start, [end, added]]) => result.slice(0, start) + added + result.slice(end), text);
}

const isLocal = ({ defs }: Variable): boolean =>
  defs.length > 0 &&
  defs.every(({ type, node, name }) => {
    if (type === DefinitionType.Parameter)
      return !isWithin(withoutDefault(name), AST_NODE_TYPES.TSParameterProperty);
    const declaration = type === DefinitionType.Variable ? node.parent : node;
    return (
      (type === DefinitionType.Variable || type === DefinitionType.FunctionName) &&
      !isWithin(declaration, AST_NODE_TYPES.ExportNamedDeclaration)
    );
  });

/** `{ key }` and `export { key }` keep the name that others see. */
function respell(node: TSESTree.Node, name: string, newName: string): string {
  const { parent } = withoutDefault(node);
  if (parent?.type === AST_NODE_TYPES.Property && parent.shorthand) return `${name}: ${newName}`;
  const isBareExport =
    parent?.type === AST_NODE_TYPES.ExportSpecifier && parent.exported.range[0] === node.range[0];
  return isBareExport ? `${newName} as ${name}` : newName;
}

const withoutDefault = (node: TSESTree.Node): TSESTree.Node =>
  node.parent?.type === AST_NODE_TYPES.AssignmentPattern && node.parent.left === node ? node.parent : node;

const isWithin = (node: TSESTree.Node | undefined, type: AST_NODE_TYPES): boolean =>
  node?.parent?.type === type;
