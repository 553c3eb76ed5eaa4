/** The rules under which earlier releases reported a finding. Baselines, comments and settings that name them still apply. */
import type { Defect } from 'lockproof-engine';

interface History {
  /** The rule that reported all of these findings. Its level and its disabled regions apply too. */
  readonly movedFrom?: string;
  /** Rules that reported some of them. They count only where they name the very line: in a baseline or a line comment. */
  readonly alsoUnder?: readonly string[];
}

const HISTORIES: Readonly<Record<string, History>> = {
  releaseByNonHolder: { movedFrom: 'no-blind-release' },
  // `no-blind-renew` reported an EXPIRE of 0.
  blindDelete: { alsoUnder: ['no-blind-renew', 'no-delete-after-lost', 'no-get-then-del'] },
  compareInClient: { alsoUnder: ['no-blind-release'] },
  deleteAfterLost: { alsoUnder: ['no-blind-release'] },
} satisfies Partial<Record<Defect, History>>;

export const movedFrom = (messageId: string): string | undefined => HISTORIES[messageId]?.movedFrom;

export const formerRulesOf = (messageId: string): string[] =>
  [movedFrom(messageId) ?? [], HISTORIES[messageId]?.alsoUnder ?? []].flat();
