/** ESLint's baseline, `eslint-suppressions.json`. It counts by file, so a report that follows from another file's has to look itself. */
import { relative, resolve, sep } from 'node:path';
import { RULE_PREFIX } from '../rules/prefix.ts';
import type { LineOfFile } from '../support/text.ts';
import { canonicalPath } from '../workspace/canonical-path.ts';
import { digestOf } from '../workspace/digest.ts';
import { readText } from '../workspace/files.ts';
import { isObject, parseJsonObject } from '../workspace/json.ts';
import { readFlags } from './command-line.ts';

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
