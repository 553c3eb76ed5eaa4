/** Reads the labels in `places/`, and selects the repositories to measure. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const SAMPLE_SIZES = { javascript: 60, go: 20, java: 20, python: 20 } as const;

/** The sample and the repositories that follow it in the same order. */
export const WIDER_SET_SIZES = { javascript: 200, go: 30, java: 30, python: 30 } as const;

export type Language = keyof typeof SAMPLE_SIZES;

export interface Label {
  readonly path: string;
  readonly line: number;
  /** The rule that has to report the call, `right` if none may, or `unsure`. */
  readonly verdict: string;
}

export interface Repository {
  readonly name: string;
  readonly commit: string;
  readonly labels: Label[];
}

/** The format is a line `owner/name commit`, followed by lines `path:line verdict`. */
export function parseLabels(text: string): Repository[] {
  const repositories: Repository[] = [];
  for (const row of text.split('\n').filter((each) => each && !each.startsWith('#'))) {
    const [, name, commit] = /^(\S+) ([\da-f]{40})$/.exec(row) ?? [];
    const [, path, line, verdict] = /^(.+):(\d+) ([\w-]+)$/.exec(row) ?? [];
    const current = repositories.at(-1);
    if (name && commit) repositories.push({ name, commit, labels: [] });
    else if (current && path && verdict) current.labels.push({ path, line: Number(line), verdict });
    else throw new Error(`Expected "owner/name commit" or "path:line verdict": ${row}`);
  }
  return repositories;
}

export const readLabels = (list: Language | 'reports' | 'well-kept'): Repository[] =>
  parseLabels(readFileSync(join(import.meta.dirname, `places/${list}.txt`), 'utf8'));

/** The repositories whose names have the lowest SHA-256, each at its first listed commit. */
export function selectSample(repositories: readonly Repository[], size: number): Repository[] {
  const hashOf = ({ name }: Repository): string => createHash('sha256').update(name).digest('hex');
  const byHash = new Map(repositories.toReversed().map((each) => [hashOf(each), each]));
  return [...byHash.keys()]
    .sort()
    .slice(0, size)
    .flatMap((hash) => byHash.get(hash) ?? []);
}

/** A file in `sets/` has one repository's name on each line. */
function readSet(set: string): Repository[] {
  const listed = readLabels('javascript');
  const names = readFileSync(join(import.meta.dirname, `sets/${set}.txt`), 'utf8')
    .trim()
    .split('\n');
  return names.map((name) => {
    const repository = listed.find((each) => each.name === name);
    if (!repository)
      throw new Error(`The set ${set} has ${name}, which places/javascript.txt does not list.`);
    return repository;
  });
}

/** JS/TS repositories outside the sample. The fixes were developed with all of these sets except `unread` and `release`, on which nothing is tuned. */
export const SETS = {
  learn: () => readSet('learn'),
  'learn-2': () => readSet('learn-2'),
  'blind-1': () => readSet('blind-1'),
  'blind-2': () => readSet('blind-2'),
  unread: () => readSet('unread'),
  release: () => readSet('release'),
} satisfies Record<string, () => Repository[]>;
