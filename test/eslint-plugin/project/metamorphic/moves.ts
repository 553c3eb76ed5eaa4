/** Moves parts of a module to a new module beside it, without changing what the program does. */
import { posix } from 'node:path';
import { analyze, type Variable } from '@typescript-eslint/scope-manager';
import { AST_NODE_TYPES, type TSESTree } from '@typescript-eslint/utils';
import { parse } from 'eslint-plugin-lockproof/project';
import { childrenOf, contains } from 'lockproof-engine/syntax';
import type { Files } from '../../../support/project.ts';

type Node = TSESTree.Node;
type System = 'commonjs' | 'module';

/** Decides whether the part with this text is moved. */
export type Choose = (text: string) => boolean;

class Module {
  readonly ast: TSESTree.Program;
  readonly system: System;
  private readonly path: string;
  private readonly text: string;

  constructor(path: string, text: string) {
    this.path = path;
    this.text = text;
    this.ast = parse(path, text);
    const isEsm = this.ast.body.some(({ type }) => type.startsWith('Import') || type.startsWith('Export'));
    this.system = isEsm ? 'module' : 'commonjs';
  }

  readonly textOf = ({ range }: Node): string => this.text.slice(...range);

  /** This module with some nodes replaced, and a new one with `code`, from which it imports `names`. */
  split(edits: ReadonlyMap<Node, string>, code: string[], names: string[], system: System): Files {
    const { dir, name, ext } = posix.parse(this.path);
    const extension = system === this.system ? ext : '.cjs';
    const from = `'./moved-${name}${extension.replace('t', 'j')}'`;
    const list = `{ ${names.join(', ')} }`;
    const link =
      this.system === 'module' ? `import ${list} from ${from};\n` : `const ${list} = require(${from});\n`;
    const rest = [...edits]
      .sort(([a], [b]) => b.range[0] - a.range[0])
      .reduce(
        (text, [{ range }, added]) => text.slice(0, range[0]) + added + text.slice(range[1]),
        this.text,
      );
    const exported = system === 'module' ? `export ${list};` : `module.exports = ${list};`;
    return {
      [this.path]: rest.replace(/^(?:#!.*\n)?/, (hashbang) => hashbang + link),
      [posix.join(dir, `moved-${name}${extension}`)]: `${[...code, exported].join('\n')}\n`,
    };
  }
}

const nodesIn = (node: Node): Node[] => [node, ...childrenOf(node).flatMap(nodesIn)];

const isRequire = (node: Node): boolean =>
  node.type === AST_NODE_TYPES.CallExpression &&
  node.callee.type === AST_NODE_TYPES.Identifier &&
  node.callee.name === 'require';

/** A key, value, option or script that is an argument or initialises a variable. */
function isMovableString(node: Node): boolean {
  const isString =
    (node.type === AST_NODE_TYPES.Literal && typeof node.value === 'string') ||
    (node.type === AST_NODE_TYPES.TemplateLiteral && node.expressions.length === 0);
  const { parent } = node;
  return (
    isString &&
    (parent?.type === AST_NODE_TYPES.VariableDeclarator ||
      (parent?.type === AST_NODE_TYPES.CallExpression && !isRequire(parent)))
  );
}

/** Null if no string is chosen. @param system that of the new module; by default that of the old one */
export function moveStrings(path: string, text: string, choose: Choose, system?: System): Files | null {
  const module = new Module(path, text);
  const moved = nodesIn(module.ast).filter((node) => isMovableString(node) && choose(module.textOf(node)));
  if (moved.length === 0) return null;
  const names = new Map(moved.map((node, index) => [node, `C${index}`]));
  const code = Array.from(names, ([node, name]) => `const ${name} = ${module.textOf(node)};`);
  return module.split(names, code, [...names.values()], system ?? module.system);
}

const isImport = (statement: Node): boolean =>
  statement.type === AST_NODE_TYPES.ImportDeclaration ||
  (statement.type === AST_NODE_TYPES.VariableDeclaration &&
    statement.declarations.every(({ init }) => init && isRequire(init)));

const DECLARATIONS: ReadonlySet<string> = new Set([
  AST_NODE_TYPES.ClassDeclaration,
  AST_NODE_TYPES.FunctionDeclaration,
  AST_NODE_TYPES.TSEnumDeclaration,
  AST_NODE_TYPES.TSInterfaceDeclaration,
  AST_NODE_TYPES.TSTypeAliasDeclaration,
  AST_NODE_TYPES.VariableDeclaration,
]);

const isPrivateDeclaration = (statement: Node): boolean =>
  DECLARATIONS.has(statement.type) && !isImport(statement);

/**
 * Moves the chosen top-level constants, helpers and classes, with those that they need. Null if none is chosen, or if the two modules would
 * need each other.
 */
export function moveDeclarations(path: string, text: string, choose: Choose): Files | null {
  const module = new Module(path, text);
  const body: readonly Node[] = module.ast.body;
  const variables = analyze(module.ast, { sourceType: 'module', lib: [] }).scopes[1]?.variables ?? [];
  const declares = (statement: Node, { identifiers }: Variable): boolean =>
    identifiers.some((name) => contains(statement, name));
  const uses = (statement: Node, { references }: Variable): boolean =>
    references.some(({ identifier }) => contains(statement, identifier));
  const assigns = (statement: Node, { references }: Variable): boolean =>
    references.some((reference) => reference.isWrite() && contains(statement, reference.identifier));

  const needed = new Set(body.filter((one) => isPrivateDeclaration(one) && choose(module.textOf(one))));
  for (const statement of needed)
    for (const variable of variables.filter((one) => uses(statement, one)))
      for (const other of body) if (declares(other, variable) || assigns(other, variable)) needed.add(other);
  const copied = body.filter((statement) => needed.has(statement));
  const moved = copied.filter((statement) => !isImport(statement));
  const kept = body.filter((statement) => !needed.has(statement));
  const shared = variables.filter(
    (variable) => moved.some((one) => declares(one, variable)) && kept.some((one) => uses(one, variable)),
  );
  const isAssignedOutside = shared.some((variable) => kept.some((one) => assigns(one, variable)));
  // A CommonJS export is a copy, which later assignments do not reach.
  const isCopy =
    module.system === 'commonjs' &&
    shared.some(({ references }) => references.some((one) => one.isWrite() && !one.init));
  if (shared.length === 0 || isAssignedOutside || isCopy || !moved.every(isPrivateDeclaration)) return null;
  return module.split(
    new Map(moved.map((statement) => [statement, ''])),
    copied.map(module.textOf),
    shared.map(({ name }) => name),
    module.system,
  );
}
