/** ESLint's baseline, `eslint-suppressions.json`. It counts by file, so a report that follows from another file's has to look itself. */
import { relative, resolve, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { RULE_PREFIX } from '../rules/prefix.js';
import { changedAt, readText } from '../workspace/files.js';
import { isObject, parseJsonObject } from '../workspace/json.js';

const OPTIONS = { 'suppressions-location': { type: 'string', default: 'eslint-suppressions.json' } } as const;

/** ESLint does not pass its command line to rules. */
const locateFile = (root: string): string =>
  resolve(root, String(parseArgs({ options: OPTIONS, strict: false }).values['suppressions-location']));

/** A path as ESLint writes it. */
export const nameOfFile = (root: string, path: string): string => relative(root, path).replaceAll(sep, '/');

/** Changes with the suppressions, for the key of stored reports. */
export const stampOfSuppressions = (root: string): number | null => changedAt(locateFile(root));

/** The number of a rule's reports in a file that ESLint accepts. */
export function countSuppressed(root: string, path: string, rule: string): number {
  const byRule = parseJsonObject(readText(locateFile(root)))?.[nameOfFile(root, path)];
  const entry = isObject(byRule) ? byRule[RULE_PREFIX + rule] : null;
  return isObject(entry) ? Number(entry.count) : 0;
}
