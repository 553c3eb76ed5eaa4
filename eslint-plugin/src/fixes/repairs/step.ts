/** What the rows of the table of repairs are given, and what they return. */
import type { Lifetime } from 'lockproof-engine/lifetimes';
import type { Finding, Location, Lock, LockFragment, StoredValue } from '../../project/records.js';
import type { Text, TextData } from '../../support/text.js';
import type { Code, Writer } from './code.js';

/** All that the choice of a repair depends on. */
export interface Situation {
  readonly messageIds: readonly string[];
  readonly lifetime: Lifetime;
  /** Null if the acquire is unknown. */
  readonly value: StoredValue['kind'] | null;
  /** True if a script compares the value already. */
  readonly isCompared: boolean;
}

export interface Subject extends Situation {
  readonly findings: readonly [Finding, ...Finding[]];
  readonly locks: readonly (LockFragment & Partial<Pick<Lock, 'suppressed'>>)[];
  /** A lock may have commands in several languages. */
  readonly writerAt: (place: Location) => Writer;
}

export interface Step {
  readonly text: Text;
  readonly data?: TextData;
  readonly places?: readonly (Location | null | undefined)[];
  readonly code?: Code | null;
}

/** Joins the sentences that apply. */
export function sentences(...parts: readonly (Text | false | null)[]): Text {
  const texts = parts.filter((part) => !!part);
  return { en: texts.map(({ en }) => en).join(' '), zh: texts.map(({ zh }) => zh).join('') };
}

/** The comment that turns the findings' rules off for the next line. */
export function writeDisableComment({ findings, writerAt }: Subject): Code {
  const rules = [...new Set(findings.map(({ rule }) => rule))].join(', ');
  return { lines: [`${writerAt(findings[0]).comment} eslint-disable-next-line ${rules}`] };
}
