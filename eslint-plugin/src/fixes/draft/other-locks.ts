/**
 * Each fix is verified on a new parse of its file, so the cost would grow with the square of the file's locks. This blanks the
 * functions that hold other locks and share nothing with the edited code. Offsets and lines stay as they are.
 *
 *     async function pay() { …edited… }        async function pay() { …edited… }
 *     async function ship() { …a lock… }   →   async function ship() {          }
 */
import type { Trace } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { contains, functionName } from 'lockproof-engine/syntax';
import type { Locks } from '../../locks/index.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { functionsAround } from '../../semantic/syntax/ast.ts';
import { findFile, nodesIn, textOf } from '../../semantic/sources.ts';
import { bindingOf } from '../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../support/types.ts';
import type { Edit, FileChange } from '../result.ts';
import { applyEdits, WORD } from './apply.ts';

/** An outermost function that acquires a lock, and assigns only to its own variables. */
interface LockingFunction {
  readonly fn: FunctionNode;
  readonly name: string;
  readonly words: ReadonlySet<string>;
  readonly blank: Edit;
}

const wordsIn = (text: string): string[] => text.match(WORD) ?? [];
const nameOf = (fn: FunctionNode): string => functionName(fn)?.replace(/^#/, '') ?? '';
const byOffset = (a: Edit, b: Edit): number => a.range[0] - b.range[0];

/** The text after a change, without the bodies of unrelated sections. */
export function withoutOtherLocks(file: OpenFile, { before, edits }: FileChange): string {
  const { sections, named } = listSections(file);
  const isEdited = ({ range: [start, end] }: Node): boolean =>
    edits.some(({ range }) => start <= range[1] && range[0] <= end);
  const { sourceCode } = file.facts();
  const edited = new Set<FunctionNode>();
  const declared: string[] = [];
  for (const { range } of edits) {
    const around = functionsAround(sourceCode.getNodeByRangeIndex(range[0]) ?? sourceCode.ast);
    for (const fn of around) edited.add(fn);
    // Outside functions, an edit may remove a declaration that any section reads.
    if (around.length === 0) declared.push(...wordsIn(before.slice(...range)));
  }
  const related = new Set([...edited, ...listRelatedFunctions(file, edited)]);
  const shared = [...declared, ...Array.from(related, nameOf)];
  const added = edits.flatMap(({ text }) => wordsIn(text));
  const kept = new Set(
    sections.filter(
      ({ fn, name, words }) =>
        isEdited(fn) ||
        related.has(fn) ||
        named.has(name) ||
        added.includes(name) ||
        shared.some((word) => words.has(word)),
    ),
  );
  for (const { words } of kept) for (const other of sections) if (words.has(other.name)) kept.add(other);
  const blanks = sections.flatMap((section) => (kept.has(section) ? [] : section.blank));
  return applyEdits(before, [...edits, ...blanks].sort(byOffset));
}

/** `named` has the sections that code outside all sections refers to. */
const listSections = tracked((file: OpenFile): { sections: LockingFunction[]; named: Set<string> } => {
  const owners = file
    .locks()
    .locks.flatMap(({ acquire }) => (acquire && functionsAround(acquire.call).at(-1)) ?? []);
  const sections = [...new Set(owners)]
    .filter((fn) => findFile(fn)?.path === file.path && isSelfContained(fn))
    .map((fn): LockingFunction => {
      const [start, end] = fn.body.range;
      const body = textOf(fn.body).slice(1, -1);
      const blank: Edit = { range: [start + 1, end - 1], text: body.replaceAll(/./g, ' ') };
      return { fn, name: nameOf(fn), words: new Set(wordsIn(body)), blank };
    });
  const rest = wordsIn(
    applyEdits(file.facts().sourceCode.text, sections.map(({ blank }) => blank).sort(byOffset)),
  );
  const names = sections.map(({ name }) => name);
  return { sections, named: new Set(names.filter((name) => rest.indexOf(name) !== rest.lastIndexOf(name))) };
});

/** The engine reads a file's assignments and script definitions wherever they stand, so a function with either stays. */
function isSelfContained(fn: FunctionNode): boolean {
  const isOwnVariable = (target: Node): boolean => {
    const block = target.type === 'Identifier' ? bindingOf(target)?.scope.block : undefined;
    return !!block && contains(fn, block);
  };
  const isLocal = (node: Node): boolean => {
    if (node.type === 'AssignmentExpression') return isOwnVariable(node.left);
    if (node.type === 'UpdateExpression') return isOwnVariable(node.argument);
    return node.type !== 'Identifier' || !['defineCommand', 'scripts'].includes(node.name);
  };
  return (
    fn.body.type === 'BlockStatement' &&
    !['', 'constructor'].includes(nameOf(fn)) &&
    nodesIn(fn.body).every(isLocal)
  );
}

/** The functions of the runs that enter an edited function, and of all runs on the keys of those. */
function listRelatedFunctions(file: OpenFile, edited: ReadonlySet<FunctionNode>): FunctionNode[] {
  const runs = describeRuns(file);
  const touched = runs.filter(({ functions }) => functions.some((fn) => edited.has(fn)));
  // An edit that no run enters, such as that of a script's constant, may change any of them.
  if (touched.length === 0) return runs.flatMap(({ functions }) => functions);
  const keys = new Set(touched.flatMap(({ patterns }) => patterns));
  const onSameKeys = runs.filter(({ patterns }) => patterns.some((pattern) => keys.has(pattern)));
  return [...touched, ...onSameKeys].flatMap(({ functions }) => functions);
}

const describeRuns = tracked((file: OpenFile) => {
  const ownFunctionsAround = tracked((call: Node) =>
    findFile(call)?.path === file.path ? functionsAround(call) : [],
  );
  return listTraces(file.locks()).map(({ run, commands }) => ({
    functions: [...new Set([...run.reachedCalls].flatMap(ownFunctionsAround))],
    patterns: commands.flatMap(({ effects }) => effects.flatMap(({ keyState }) => keyState?.pattern ?? [])),
  }));
});

const listTraces = ({ analysis: { traces, locks, findings } }: Locks): Trace[] => [
  ...new Set([
    ...traces,
    ...[...locks, ...findings].map(({ baselineTrace }) => baselineTrace),
    ...findings.flatMap(({ faultTrace }) => faultTrace ?? []),
  ]),
];
