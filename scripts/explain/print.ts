/** Prints places: those in the analysed project, and those in Lockproof that have made a decision. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { Node } from 'lockproof-engine/syntax';
import { locate, textOf } from '../../eslint-plugin/src/semantic/sources.ts';
import type { Span } from '../../eslint-plugin/src/support/types.ts';

Error.stackTraceLimit = 40;

const MAX_CODE_CHARS = 80;

export function shorten(code: string): string {
  const line = code.replaceAll(/[\s\p{Cc}]+/gu, ' ');
  return line.length > MAX_CODE_CHARS ? `${line.slice(0, MAX_CODE_CHARS)}…` : line;
}

export function printPlace(node: Node): string {
  const place = locate(node);
  return place ? `${basename(place.path)}:${place.line}` : 'generated code';
}

export const printNode = (node: Node): string =>
  locate(node) ? `${printPlace(node)} \`${shorten(textOf(node))}\`` : printPlace(node);

export const printSpan = ({ path, range }: Span): string =>
  `${basename(path)}:${readFileSync(path, 'utf8').slice(0, range[0]).split('\n').length}`;

const FRAME = /at (?:\S*?(\w+) (?:\[as \w+\] )?\()?\S*\/eslint-plugin\/(engine|src)\/(\S+)\.ts:/g;

/** The modules that only pass a decision on. */
const PLUMBING = /(?:^|\/)(?:budget|caches|collector|draft|execute|key-on-path|path|reads|recursive)$/;
const MAX_FRAMES = 3;

/** The innermost functions of the plugin on a stack, as `checkExpiry (engine/checkers/ends/expiry.ts) < …`. */
export function printCallers({ stack = '' } = new Error()): string {
  const [inPlugin = ''] = /(?:\n(?!.*scripts.explain).*)+/.exec(stack) ?? [];
  return [...inPlugin.matchAll(FRAME)]
    .flatMap(([, name, folder = '', file = '']) =>
      name && !PLUMBING.test(file) ? `${name} (${folder}/${file}.ts)` : [],
    )
    .slice(0, MAX_FRAMES)
    .join(' < ');
}

/** A heading above its indented lines; nothing if there are none. */
export const printBlock = (heading: string, lines: readonly string[]): string[] =>
  lines.length > 0 ? [heading, ...lines.map((line) => `  ${line}`)] : [];
