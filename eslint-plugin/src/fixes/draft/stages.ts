/** Publishes the result of each stage of a fix as plain data. `scripts/explain/fix.ts` prints it. */
import { channel } from 'node:diagnostics_channel';
import { locate, textOf } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import { basename } from '../../workspace/files.ts';

interface StageResult {
  readonly stage: 'describe' | 'match' | 'premises' | 'verify' | 'write';
  readonly result: unknown;
}

const stages = channel('lockproof:fix');

/** @param describe is called only if there is a subscriber */
export function publishStage(stage: StageResult['stage'], describe: () => unknown): void {
  if (stages.hasSubscribers) stages.publish({ stage, result: toPlainData(describe()) } satisfies StageResult);
}

const MAX_DEPTH = 4;

/** A node becomes its place and first line. A site, a use or a command stands for its call. */
function toPlainData(value: unknown, depth = 0): unknown {
  if (typeof value === 'function') return undefined;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => toPlainData(item, depth));
  if ('type' in value && 'range' in value) return printNode(value as Node);
  if ('call' in value && depth > 0) return toPlainData(value.call, depth);
  const fields = depth < MAX_DEPTH ? Object.entries(value) : [];
  return Object.fromEntries(fields.map(([name, field]) => [name, toPlainData(field, depth + 1)]));
}

function printNode(node: Node): string {
  const place = locate(node);
  return place ? `${basename(place.path)}:${place.line} ${textOf(node).split('\n', 1).join()}` : node.type;
}
