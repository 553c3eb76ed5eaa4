/** ESLint's baseline, `eslint-suppressions.json`. It counts by file, so a report that follows from another file's has to look itself. */
import { relative, resolve, sep } from 'node:path';
import { RULE_PREFIX } from '../rules/prefix.js';
import type { LineOfFile } from '../support/text.js';
import { canonicalPath } from '../workspace/canonical-path.js';
import { digestOf } from '../workspace/digest.js';
import { readText } from '../workspace/files.js';
import { isObject, parseJsonObject } from '../workspace/json.js';
import { readFlags } from './command-line.js';

const locateFile = (root: string): string => resolve(root, String(readFlags()['suppressions-location']));

/** True while ESLint writes the suppressions of a rule. */
export const isRecording = (rule: string): boolean =>
  readFlags()['suppress-all'] === true ||
  (readFlags()['suppress-rule'] ?? []).some((names) =>
    String(names)
      .split(',')
      .includes(RULE_PREFIX + rule),
  );

/** A place for a message, with its path as ESLint writes it. */
export const quotePlace = (root: string, { path, line }: LineOfFile): string =>
  `\`${relative(root, path).replaceAll(sep, '/')}:${line}\``;

/** Changes with the suppressions, for the key of stored reports. */
export const stampOfSuppressions = (root: string): string => digestOf(readText(locateFile(root)) ?? '');

/** Returns the number of a rule's reports that ESLint accepts, by the paths of the files that have some. */
export type Suppressions = (rule: string) => ReadonlyMap<string, number>;

export function readSuppressions(root: string): Suppressions {
  const byFile = Object.entries(parseJsonObject(readText(locateFile(root))) ?? {});
  return (rule) =>
    new Map(
      byFile.flatMap(([name, byRule]) => {
        const entry = isObject(byRule) ? byRule[RULE_PREFIX + rule] : null;
        return isObject(entry) ? [[canonicalPath(resolve(root, name)), Number(entry.count)] as const] : [];
      }),
    );
}
