/** Writes a new import or require in the style of the existing ones. */
import { tracked } from 'lockproof-engine/caches';
import { childrenOf } from 'lockproof-engine/syntax';
import type { Node, SourceCode } from '../../../support/types.ts';
import type { Edit } from '../../result.ts';
import { placeFor } from './place.ts';
import { isDirective, specifierOf, type Syntax } from './syntax.ts';
import { insert } from './text.ts';

export interface NewDeclaration {
  syntax: Syntax;
  source: string;
  /** What it binds: names in braces, or one name for the whole module. */
  bound: string;
}

export function newDeclaration(
  sourceCode: SourceCode,
  wanted: NewDeclaration,
  usedAt: readonly Node[],
): Edit {
  const style = styleOf(sourceCode);
  const place = placeFor(sourceCode, wanted, usedAt);
  const semicolon = style.semicolon || place.needsSemicolon ? ';' : '';
  const [{ bound }, source] = [wanted, style.quote + wanted.source + style.quote];
  const statement = {
    import: `import ${bound} from ${source}`,
    require: `const ${bound} = require(${source})`,
    'import =': `import ${bound} = require(${source})`,
  }[wanted.syntax];
  return insert(place.at, place.before + statement + semicolon + place.after);
}

/** Quotes and semicolon as the file's first import or require has them, else its first directive, else most of its code. */
export const styleOf = tracked((sourceCode: SourceCode): { quote: string; semicolon: boolean } => {
  const program = sourceCode.ast;
  const model = program.body.find((statement) => specifierOf(statement)) ?? program.body.find(isDirective);
  const nodes: Node[] = [model ?? program];
  for (const node of nodes) for (const child of childrenOf(node)) nodes.push(child);
  const strings = nodes.filter(
    (node) =>
      node.type === 'Literal' && typeof node.value === 'string' && node.parent.type !== 'JSXAttribute',
  );
  const statements = model
    ? [model]
    : nodes.filter(({ type }) => type === 'ExpressionStatement' || type === 'ReturnStatement');
  const holdsForMost = (items: readonly Node[], test: (node: Node) => boolean): boolean =>
    items.filter(test).length * 2 > items.length;
  return {
    quote: holdsForMost(strings, ({ range }) => sourceCode.text[range[0]] === '"') ? '"' : "'",
    semicolon: !holdsForMost(statements, ({ range }) => sourceCode.text[range[1] - 1] !== ';'),
  };
});
