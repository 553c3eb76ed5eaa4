/** A stored result keeps places, which an edit shifts. This turns them into the texts that name a line: messages, and the ids of locks. */
import { tracked } from 'lockproof-engine/caches';
import { idOfAnchor } from '../project/verdict/fragments.ts';
import type { FileSummary, Finding, Location } from '../project/records/index.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { RULE_PREFIX } from '../rules/prefix.ts';
import { fill, inLanguage, type Text, type TextData } from '../support/text.ts';

type Wording = Pick<Finding, 'harm' | 'headline' | 'message'>;

export interface StoredFinding extends Omit<Finding, keyof Wording> {
  readonly language: keyof Text;
  /** For the placeholders of its message. */
  readonly data: TextData;
}

export type Worded = Omit<FileSummary, 'dependencies' | 'path'>;

export interface StoredResult extends Omit<Worded, 'findings' | 'suppressed'> {
  readonly findings: readonly StoredFinding[];
  readonly suppressed: readonly StoredFinding[];
  /** The locks that are named after a place, by the ids that they had when the result was computed. */
  readonly anchors: readonly { readonly id: string; readonly root: string; readonly place: Location }[];
}

const MESSAGES = new Map(RULE_DEFINITIONS.map(({ name, messages }) => [RULE_PREFIX + name, messages]));

/** The first clause of a message, and the rest. Punctuation inside backticks belongs to code. */
const CLAUSES = /^((?:`[^`]*`|[^`])*?)(?:[:.] |\.$|[：。])(.*)$/s;

/** The template is split, not the message, because the user's code may hold any punctuation. */
function wordMessage(template: string, data: Readonly<Record<string, string>>): Wording {
  const [, headline = template, harm = ''] = CLAUSES.exec(template) ?? [];
  return {
    message: fill(template, data),
    headline: fill(headline, data),
    harm: fill(harm, data).replace(/^[a-z]/, (letter) => letter.toUpperCase()),
  };
}

/** Joins tell findings apart by identity, so a result is worded once. */
export const wordResult = tracked(({ anchors, ...stored }: StoredResult): Worded => {
  const ids = new Map(anchors.map(({ id, root, place }) => [id, idOfAnchor(root, place)]));
  const word = ({ language, data, ...finding }: StoredFinding): Finding => ({
    ...finding,
    ...wordMessage(
      MESSAGES.get(finding.rule)?.[finding.messageId]?.[language] ?? '',
      inLanguage(data, language),
    ),
    lockId: ids.get(finding.lockId ?? '') ?? finding.lockId,
  });
  return {
    ...stored,
    findings: stored.findings.map(word),
    suppressed: stored.suppressed.map(word),
    locks: stored.locks.map((lock) => ({ ...lock, id: ids.get(lock.id) ?? lock.id })),
  };
});
