/** Parses the files as a draft leaves them, checks their names, and has the engine run them. */
import { FixVerifier, type Host, type ReceiverHost } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { ancestorsOf, childrenOf } from 'lockproof-engine/syntax';
import type { OpenFile } from '../../project/interfaces.ts';
import { countRun } from '../../project/cache/work.ts';
import { fileOf, findFile, nodesIn } from '../../semantic/sources.ts';
import { functionOf } from '../../semantic/syntax/ast.ts';
import type { Node, Program, Range, SourceCode, Span } from '../../support/types.ts';
import type { FileChange } from '../result.ts';
import { isWithin, mapOffsetsBack } from './apply.ts';
import { chargePlan } from './budget.ts';
import { Obstacle, type MovedRequest } from './index.ts';
import { withoutOtherLocks } from './other-locks.ts';

export interface Verifiers {
  /** For the reported file, then for each other changed file. */
  readonly changed: readonly FixVerifier[];
  /** The one of those for a path. */
  readonly forChanged: (path: string) => FixVerifier | undefined;
  /** For a file that the fix does not edit, but whose imports it does. */
  readonly forCaller: (file: OpenFile) => FixVerifier;
  /** Whichever of the two fits the file of a node. */
  readonly forNode: (node: Node) => FixVerifier | null;
  /** A new verifier for an unedited file, which adds to `consulted` each path whose edits it may depend on. */
  readonly watchCaller: (file: OpenFile, consulted: Set<string>) => FixVerifier;
}

/** @param moved with it, only the paths of `origin` through that request are run. */
export function createVerifiers(
  origin: OpenFile,
  changes: readonly FileChange[],
  signatures: readonly Span[],
  moved?: MovedRequest,
): Verifiers {
  const files = [
    origin,
    ...changes.flatMap(({ path }) => (path === origin.path ? [] : (origin.open(path) ?? []))),
  ];
  const changeOf = (path: string | undefined): FileChange | undefined =>
    changes.find((change) => change.path === path);
  const fixed = files.map((file) => ({
    file,
    path: file.path,
    program: parseFixed(file, changeOf(file.path), files.length === 1),
  }));
  const editsAt = (node: Node): FileChange['edits'] =>
    changeOf(findFile(node)?.path ?? origin.path)?.edits ?? [];
  const startsIn = ({ range: [at] }: Node, [start, end]: Range): boolean => start <= at && at < end;
  const isChanged = (node: Node): boolean =>
    !Number.isInteger(node.range[0]) ||
    !!moved?.branches.some(({ path, range }) => startsIn(node, range) && path === findFile(node)?.path) ||
    editsAt(node).some(({ range }) => startsIn(node, range));
  const isInEditedFunction = tracked((node: Node): boolean => {
    const fn = functionOf(node);
    if (fn) return editsAt(node).some(({ range }) => fn.range[0] <= range[1] && range[0] <= fn.range[1]);
    // At the top level, each statement may register another request's handler. An import that is added in front is no edit of it.
    const [start, end] = (ancestorsOf(node).at(-2) ?? node).range;
    return editsAt(node).some(({ range }) => start < range[1] && range[0] < end);
  });
  const isBesideEdit = (node: Node): boolean =>
    moved
      ? moved.calls.some(({ path, range }) => range[0] === node.range[0] && path === findFile(node)?.path)
      : isInEditedFunction(node);
  const verifierOf = (file: OpenFile, program: Program, consulted?: Set<string>): FixVerifier => {
    const host = file.host();
    const noting =
      (test: (node: Node) => boolean) =>
      (node: Node): boolean => {
        consulted?.add(findFile(node)?.path ?? origin.path);
        return test(node);
      };
    const resolve: Host['resolve'] = (from, specifier) => {
      const found = host.resolve(from, specifier);
      if (found) consulted?.add(found.path);
      return fixed.find((one) => one.path === found?.path) ?? found;
    };
    const hasNewSignature = ({ range }: Node): boolean =>
      signatures.some((span) => span.path === file.path && span.range[1] === range[1]);
    return new FixVerifier(
      file.locks().analysis,
      {
        program,
        isChanged: tracked(noting(isChanged)),
        isInEditedFunction: noting(isInEditedFunction),
        isBesideEdit: tracked(noting(isBesideEdit)),
        hasNewSignature,
      },
      {
        ...host,
        resolve,
        onRun: (trace) => {
          countRun(trace, 'verify');
          chargePlan(trace.run.steps + trace.run.hiddenSteps);
        },
        ...(host.receivers && { receivers: withOriginals(host.receivers, files) }),
      },
    );
  };
  const changed = new Map(
    fixed
      // A test asserts on the very state that the fix corrects.
      .filter(({ file, path }) => file === origin || (!moved && !origin.project.isTest(path)))
      .map(({ file, path, program }) => [path, verifierOf(file, program)]),
  );
  const forCaller = tracked((file: OpenFile) => verifierOf(file, file.facts().sourceCode.ast));
  return {
    changed: [...changed.values()],
    forChanged: (path) => changed.get(path),
    forCaller,
    forNode: (node) => {
      const { path } = fileOf(node);
      const file = changed.has(path) ? null : origin.open(path);
      return changed.get(path) ?? (file && forCaller(file));
    },
    watchCaller: (file, consulted) => verifierOf(file, file.facts().sourceCode.ast, consulted),
  };
}

/** The project knows no callers of a function in a fixed file, so what they inject is also asked of the file before the fix. */
function withOriginals(host: ReceiverHost, files: readonly OpenFile[]): ReceiverHost {
  return {
    ...host,
    *candidatesOf(receiver, method) {
      yield* host.candidatesOf(receiver, method);
      const ast = files.find(({ path }) => path === findFile(receiver)?.path)?.facts().sourceCode.ast;
      const original = (ast?.body ?? [])
        .filter(({ range }) => isWithin(receiver.range, range))
        .flatMap(nodesIn)
        .find(({ type, range }) => type === receiver.type && range.join() === receiver.range.join());
      if (original && original !== receiver) yield* host.candidatesOf(original, method);
    },
  };
}

const rangesInFixedText = new WeakMap<Range, Range>();

/** The nodes of a fixed program have their offsets from before the fix. For the `range` of one, this returns those after it. */
export const rangeInFixedText = (range: Range): Range => rangesInFixedText.get(range) ?? range;

/** The place of a node of either version in the text before the fix; null for one that the engine synthesized. */
export function spanBeforeFix(node: Node | null): Span | null {
  const path = node && findFile(node)?.path;
  return path ? { path, range: [Math.ceil(node.range[0]), Math.ceil(node.range[1])] } : null;
}

/** @param isAlone true if the fix edits no other file */
function parseFixed(file: OpenFile, change: FileChange | undefined, isAlone: boolean): Program {
  const { sourceCode } = file.facts();
  if (!change) return sourceCode.ast;
  const program = file.parse(isAlone && !file.language ? withoutOtherLocks(file, change) : change.after);
  const parsed = program && findFile(program);
  if (!parsed) throw new Obstacle('invalidEdit');
  const mapBack = mapOffsetsBack(change.before, change.edits);
  const unbound = file.language
    ? undefined
    : findUnboundName(sourceCode, parsed.sourceCode, (offset) =>
        change.edits.some(({ range }) => range[0] - 1 < mapBack(offset) && mapBack(offset) <= range[1]),
      );
  // The engine names values by the offsets of their nodes, so equal offsets make the traces comparable.
  const nodes = new Set<Node>([program]);
  for (const node of nodes) {
    const { range } = node;
    node.range = [mapBack(range[0]), mapBack(range[1])];
    rangesInFixedText.set(node.range, range);
    for (const child of childrenOf(node)) nodes.add(child);
  }
  if (unbound) throw new Obstacle('outOfScope', spanBeforeFix(unbound));
  return program;
}

/** Globals that fixes write. */
export const GLOBALS = [
  'Awaited',
  'Boolean',
  // The type in `as const`.
  'const',
  'Error',
  'JSON',
  'Math',
  'NonNullable',
  'Number',
  'Promise',
  'ReturnType',
  'String',
  'clearInterval',
  'console',
  'process',
  'crypto',
  'require',
  'undefined',
];

const referencesIn = ({ scopeManager }: SourceCode) =>
  scopeManager?.scopes.flatMap(({ references }) => references) ?? [];

const listNames = tracked((source: SourceCode) => ({
  globals: new Set([
    ...GLOBALS,
    ...referencesIn(source).flatMap(({ resolved, identifier }) =>
      resolved?.defs.length ? [] : identifier.name,
    ),
  ]),
  declared: new Set(
    source.scopeManager?.scopes.flatMap(({ variables }) =>
      variables.flatMap(({ name, defs }) => (defs.length > 0 ? name : [])),
    ),
  ),
}));

/** A name that lost its declaration, or that new code reads without or ahead of one. */
function findUnboundName(
  before: SourceCode,
  after: SourceCode,
  isNew: (offset: number) => boolean,
): Node | undefined {
  const { globals, declared } = listNames(before);
  return referencesIn(after).find(({ identifier: { name, range }, resolved, from, init }) => {
    const declaration: Node | undefined = resolved?.defs[0]?.node;
    if (!declaration) return !globals.has(name) && (isNew(range[0]) || declared.has(name));
    return (
      !init &&
      isNew(range[0]) &&
      declaration.type === 'VariableDeclarator' &&
      range[0] < declaration.range[1] &&
      from.variableScope === resolved?.scope.variableScope
    );
  })?.identifier;
}
