/**
 * Hides one expression of a right program behind a package that cannot be read. The package's functions change nothing, so each variant
 * is still right: it may pass or be undecided, but a finding is false.
 */
import { AST_NODE_TYPES } from '@typescript-eslint/utils';
import type { Node } from 'lockproof-engine/syntax';
import { drawWith } from '../draw.ts';
import type { Files, Seed } from './seeds.ts';
import { applyEdit, replace, Source } from './source.ts';

/** Returns the new text of a node, or false if it cannot be hidden in this way. */
type Disguise = (node: Node, textOf: (part: Node) => string) => string | false;

const DISGUISES: Readonly<Record<string, Disguise>> = {
  'in a callback': (node, textOf) =>
    node.type === AST_NODE_TYPES.AwaitExpression && `await kit.perform(async () => ${textOf(node)})`,
  'first of a pair': (node, textOf) =>
    node.type === AST_NODE_TYPES.AwaitExpression && `(await kit.withCost(${textOf(node.argument)}))[0]`,
  'field of a record': (node, textOf) =>
    node.type === AST_NODE_TYPES.AwaitExpression && `(await kit.record(${textOf(node.argument)})).outcome`,
  condition: (node, textOf) =>
    node.parent?.type === AST_NODE_TYPES.IfStatement &&
    node.parent.test === node &&
    `kit.same(${textOf(node)})`,
  argument: (node, textOf) =>
    node.type === AST_NODE_TYPES.Identifier &&
    node.parent.type === AST_NODE_TYPES.CallExpression &&
    node.parent.callee !== node &&
    `kit.same(${textOf(node)})`,
  'returned value': (node, textOf) =>
    node.parent?.type === AST_NODE_TYPES.ReturnStatement && `kit.same(${textOf(node)})`,
  guard: (node, textOf) =>
    node.type === AST_NODE_TYPES.IfStatement &&
    !node.alternate &&
    node.consequent.type === AST_NODE_TYPES.ThrowStatement &&
    `kit.failWhen(${textOf(node.test)});`,
  throw: (node, textOf) =>
    node.type === AST_NODE_TYPES.ThrowStatement && `kit.raise(${textOf(node.argument)});`,
};

export interface Variant {
  readonly title: string;
  readonly files: Files;
}

/** @param sample chooses the places, `count` for each way of hiding */
export function hideCode({ name: seed, files }: Seed, sample: string, count: number): Variant[] {
  const sources = Object.entries(files)
    .filter(([name]) => /\.c?[jt]s$/.test(name))
    .map(([name, text]) => new Source(name, text));
  const rankOf = ({ title }: Variant): number => drawWith(sample, seed, title);
  return Object.entries(DISGUISES).flatMap(([way, disguise]) =>
    sources
      .flatMap((source) =>
        source.nodes.flatMap((node): Variant[] => {
          const code = disguise(node, (part) => source.textOf(part));
          if (!code) return [];
          const header = source.name.endsWith('.cjs')
            ? "const kit = require('unread-kit');"
            : "import * as kit from 'unread-kit';";
          const text = `${header} ${applyEdit(source.text, [replace(node, code)])}`;
          return [
            {
              title: `${source.name}:${node.loc.start.line} ${way}: ${code}`,
              files: { ...files, [source.name]: text },
            },
          ];
        }),
      )
      .sort((a, b) => rankOf(a) - rankOf(b))
      .slice(0, count),
  );
}
