/** The time after which a serverless platform ends a route. It bounds the work under a lock, but does not measure it. */
import { boundNames, declaratorsOf } from 'lockproof-engine/syntax';
import type { Node, Program } from '../../support/types.ts';
import { configuredMaxDuration } from '../../workspace/vercel.ts';
import { propertyValue } from '../syntax/ast.ts';
import { fileOf } from '../sources.ts';
import { resolve } from '../resolution/values.ts';

/** Reads `export const maxDuration`, `export const config = { maxDuration }`, or else `vercel.json`. Null if there is no limit. */
export function maxDurationMsOf(program: Program): number | null {
  const config = exportedValue(program, 'config');
  const declared = exportedValue(program, 'maxDuration') ?? propertyValue(config, 'maxDuration');
  const seconds = declared ? numberOf(declared) : configuredMaxDuration(fileOf(program).path);
  return seconds !== null && seconds > 0 ? seconds * 1000 : null;
}

function exportedValue({ body }: Program, name: string): Node | null {
  const value = body
    .filter(({ type }) => type === 'ExportNamedDeclaration')
    .flatMap(declaratorsOf)
    .find(({ id }) => boundNames(id).includes(name))?.init;
  return value ? resolve(value) : null;
}

/** A literal, or a product of two such as `5 * 60`. */
function numberOf(expression: Node): number | null {
  const node = resolve(expression);
  const isProduct = node.type === 'BinaryExpression' && node.operator === '*';
  const amount = (isProduct ? [resolve(node.left), resolve(node.right)] : [node]).reduce(
    (product, factor) => product * (factor.type === 'Literal' ? Number(factor.value) : NaN),
    1,
  );
  return Number.isNaN(amount) ? null : amount;
}
