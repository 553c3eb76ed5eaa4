/**
 * To ask what the names in some edits mean, the edited file is parsed. A whole parse for each lock would grow with the square of the
 * file, so this leaves out the code that cannot declare those names. The excerpt is not fit to run.
 *
 *     const redis = connect();                       const redis = connect();
 *     async function ship() { … }               →    ;
 *     async function pay() { …edit: redis… }         async function pay() { …edit: redis… }
 */
import { tracked } from 'lockproof-engine/caches';
import { childrenOf, isFunction } from 'lockproof-engine/syntax';
import { isComponent } from '../../frontends/parse/components.ts';
import { grammarErrorsOf } from '../../frontends/parse/javascript.ts';
import { countLeading } from '../../frontends/parse/lines.ts';
import type { SourceFile } from '../../semantic/sources.ts';
import { functionsAround } from '../../semantic/syntax/ast.ts';
import type { Node, Range, SourceCode } from '../../support/types.ts';
import type { Edit } from '../result.ts';
import { WORD } from './apply.ts';

/** The places where each name is declared at the top level of a file. */
export const listTopLevelNames: (sourceCode: SourceCode) => ReadonlyMap<string, readonly Node[]> = tracked(
  ({ scopeManager }: SourceCode) => {
    const scopes = scopeManager?.scopes.filter(({ block }) => block.type === 'Program') ?? [];
    const declarations = scopes.flatMap(({ variables }) =>
      variables.flatMap(({ identifiers }) => identifiers),
    );
    return Map.groupBy(declarations, ({ name }) => name);
  },
);

/** The innermost function around an edit; undefined at the top level. */
export function findEditedFunction(sourceCode: SourceCode, { range: [start, end] }: Edit): Node | undefined {
  const node = sourceCode.getNodeByRangeIndex(start) ?? sourceCode.ast;
  return [node, ...functionsAround(node)].find(
    (each) => isFunction(each) && each.range[0] < start && end < each.range[1],
  );
}

/** The further edits that turn a file with these edits into its excerpt. */
export function listOmissions({ path, sourceCode }: SourceFile, edits: readonly Edit[]): Edit[] {
  const words = new Set(edits.flatMap(({ text }) => text.match(WORD) ?? []));
  const declarations = [...words].flatMap((word) => listTopLevelNames(sourceCode).get(word) ?? []);
  const needed = [...edits, ...declarations].map(({ range }) => range);
  const edited = new Set(edits.map((edit) => findEditedFunction(sourceCode, edit)));
  // A component has markup between its statements, and an edit must keep the errors that a file has.
  const keepsStatements = isComponent(path) || grammarErrorsOf(sourceCode.ast) !== '';
  const omitIn = (node: Node): Edit[] => {
    if (edited.has(node)) return [];
    if (isFunction(node) && node.body.type === 'BlockStatement') {
      const [start, end] = node.body.range;
      if (!edits.some(({ range }) => range[0] <= end && start <= range[1]))
        return [{ range: [start, end], text: '{}' }];
    }
    const isList = (node.type === 'Program' || node.type === 'ClassBody') && !keepsStatements;
    return isList ? omitFromList(node.body, needed, omitIn) : childrenOf(node).flatMap(omitIn);
  };
  return omitIn(sourceCode.ast);
}

/** Keeps the items that meet a needed range, their neighbours and the first, which no omission may start before. */
function omitFromList(
  items: readonly Node[],
  needed: readonly Range[],
  omitIn: (item: Node) => Edit[],
): Edit[] {
  const kept = new Set([0]);
  for (const [start, end] of needed) {
    const from = countLeading(items, ({ range }) => range[1] < start) - 1;
    const to = countLeading(items, ({ range }) => range[0] <= end);
    for (let index = from; index <= to; index++) kept.add(index);
  }
  const indexes = [...kept].filter((index) => items[index]).sort((a, b) => a - b);
  return indexes.flatMap((index, at) => {
    const [item, last] = [items[index], items[(indexes[at + 1] ?? items.length) - 1]];
    if (!item || !last) return [];
    const gap: Edit[] = item === last ? [] : [{ range: [item.range[1], last.range[1]], text: ';' }];
    return [...omitIn(item), ...gap];
  });
}
