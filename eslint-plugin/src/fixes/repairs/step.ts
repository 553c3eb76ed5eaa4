/** What the rows of the table of repairs are given, and what they return. */
import type { Lifetime } from 'lockproof-engine/lifetimes';
import type {
  CodeStyle,
  Finding,
  Location,
  Lock,
  LockFragment,
  StoredValue,
} from '../../project/records/index.ts';
import type { Text, TextData } from '../../support/text.ts';
import type { Node, Span } from '../../support/types.ts';
import { languageOfFile } from '../../workspace/languages.ts';

/** All that the choice of a repair depends on. */
export interface Situation {
  readonly messageIds: readonly string[];
  readonly lifetime: Lifetime;
  /** True if the function that acquires returns with its lock, as one does that releases in a callback. */
  readonly isReleasedLater: () => boolean;
  /** Null if the acquire is unknown. */
  readonly value: StoredValue['kind'] | null;
  /** True if a script compares the value already, or if the lock is a field of a hash, whose readers are not searched for. */
  readonly mayBeCompared: boolean;
}

export interface Subject extends Situation {
  readonly findings: readonly [Finding, ...Finding[]];
  readonly locks: readonly (LockFragment & Partial<Pick<Lock, 'suppressed'>>)[];
  /** Those of all the locks. */
  readonly uses: LockFragment['uses'];
  readonly style: CodeStyle;
}

/** Code that replaces a range of a file. An empty range is an insertion. */
export interface Change extends Span {
  readonly text: string;
}

/** A place that is missing is left out. */
export type Places = readonly (Location | Node | null | undefined)[];

export interface Step {
  readonly text: Text;
  readonly data?: TextData;
  readonly places?: Places;
  /** Imports and constants for the file of the first place. */
  readonly header?: readonly string[];
  /** It replaces each place, unless it is a comment. */
  readonly code?: string;
}

/** Joins the sentences that apply. */
export function sentences(...parts: readonly (Text | false | null | undefined)[]): Text {
  const texts = parts.filter((part) => !!part);
  return { en: texts.map(({ en }) => en).join(' '), zh: texts.map(({ zh }) => zh).join('') };
}

/** The comment that turns the findings' rules off for the next line. */
export function writeDisableComment(findings: readonly Finding[]): string {
  const rules = [...new Set(findings.map(({ rule }) => rule))].join(', ');
  return `${languageOfFile(findings[0]?.path ?? '') === 'python' ? '#' : '//'} eslint-disable-next-line ${rules}`;
}

/** For where a step would be wrong. The repair then has no code. */
export function giveUp(reason: string): never {
  throw new Error(`No right step: ${reason}`);
}
