/** The files that one plan reads. Any node of an opened file leads back to that file, so cross-file code passes nodes alone. */
import { once } from '../support/once.js';
import type { OpenFile } from '../project/open-file.js';
import type { TextFilter } from '../workspace/text-index.js';
import { walk } from '../support/walk.js';
import { variableOf } from './values.js';
import type { Node, Program, SourceCode, Variable } from '../support/types.js';
import { Obstacle, type Span } from '../fixes/plan/draft.js';
import type { Reason } from '../fixes/texts.js';
import { ancestorsOf } from 'lockproof-engine/syntax';

const MAX_OPEN_FILES = 400;

interface Workspace {
  readonly origin: OpenFile;
  /** True if tests count as callers, and change with them. */
  readonly includesTests: boolean;
  readonly programs: Map<string, Program | null>;
}

const owners = new WeakMap<Node, { readonly file: OpenFile; readonly workspace: Workspace }>();

/** Starts a plan. Facts from earlier plans are dropped, because other files may have changed since. */
export function openWorkspace(origin: OpenFile, includesTests = false): void {
  register({ origin, includesTests, programs: new Map() }, origin);
}

function register(workspace: Workspace, file: OpenFile): Program {
  const { ast } = file.facts().sourceCode;
  owners.set(ast, { file, workspace });
  workspace.programs.set(file.path, ast);
  return ast;
}

function ownerOf(node: Node): { file: OpenFile; workspace: Workspace } {
  const owner = owners.get(ancestorsOf(node).at(-1) ?? node);
  if (!owner) throw new Obstacle('sentElsewhere');
  return owner;
}

export const fileOf = (node: Node): OpenFile => ownerOf(node).file;
export const projectOf = (node: Node): OpenFile['project'] => ownerOf(node).workspace.origin.project;
export const includesTests = (node: Node): boolean => ownerOf(node).workspace.includesTests;
export const sourceOf = (node: Node): SourceCode => fileOf(node).facts().sourceCode;
export const textOf = (node: Node): string => sourceOf(node).getText(node);
export const spanOf = (node: Node): Span => ({ path: fileOf(node).path, range: node.range });
export const isTypeScript = (node: Node): boolean => /\.[cm]?tsx?$/.test(fileOf(node).path);

export const bindingOf = (node: Node): Variable | null =>
  node.type === 'Identifier' ? variableOf(sourceOf(node), node) : null;

const listReads = once((variable: Variable) =>
  variable.references.filter((reference) => reference.isRead()).map(({ identifier }) => identifier),
);

export const readsOf = (variable: Variable): Node[] => [...listReads(variable)];

export const writesOf = once((variable: Variable) => variable.references.filter((each) => each.isWrite()));

export const isReassigned = (variable: Variable): boolean => writesOf(variable).some(({ init }) => !init);

export function decline(reason: Reason, node: Node): never {
  throw new Obstacle(reason, spanOf(node));
}

/** Null for a file in another language, or one that does not parse. */
export function openProgram(from: Node, path: string): Program | null {
  const { workspace } = ownerOf(from);
  const known = workspace.programs.get(path);
  if (known !== undefined) return known;
  if (workspace.programs.size > MAX_OPEN_FILES) throw new Obstacle('tooLarge');
  const file = isScript(path) ? workspace.origin.project.open(path) : null;
  return file && register(workspace, file);
}

export const isScript = (path: string): boolean => !/\.(?:go|java|py|lua)$/.test(path);

/** The node's own file, and every other file with this text. */
export function searchFiles(from: Node, text: string, filter?: TextFilter): string[] {
  const project = projectOf(from);
  return [
    ...new Set([
      fileOf(from).path,
      ...project.filesContaining(text, filter).filter((path) => includesTests(from) || !project.isTest(path)),
    ]),
  ];
}

/** The syntax trees of those files, without the ones that cannot be parsed. */
export const searchPrograms = (from: Node, text: string, filter?: TextFilter): Node[] =>
  searchFiles(from, text, filter).flatMap((path) => openProgram(from, path) ?? []);

/** The node and everything below it, in source order. */
export const nodesIn: (root: Node) => readonly Node[] = once((root: Node): readonly Node[] => {
  const nodes: Node[] = [];
  walk(root, sourceOf(root).visitorKeys, (node) => void nodes.push(node));
  return nodes;
});

/** Memoizes for one plan. A recursive request for the same node returns `whileCyclic`. */
export function memoizePerPlan<Key extends Node, Result>(
  compute: (node: Key) => Result,
  whileCyclic: Result,
): (node: Key) => Result {
  const cacheOf = once<Workspace, Map<Key, Result>>(() => new Map());
  return (node) => {
    const cache = cacheOf(ownerOf(node).workspace);
    const known = cache.get(node);
    if (known !== undefined) return known;
    cache.set(node, whileCyclic);
    try {
      const result = compute(node);
      cache.set(node, result);
      return result;
    } catch (error) {
      cache.delete(node);
      throw error;
    }
  };
}
