/** The last sentence of an ESLint message whose finding has no fix. */
import { pageOf } from '../support/page.js';
import { fill, type Text } from '../support/text.js';
import type { Declined } from './result.js';
import { REASONS, type Reason } from './texts.js';

const BY_HAND: Text = { en: 'Fix it by hand, because {{reason}}', zh: '请手动修复，因为{{reason}}' };
const BY_CLI: Text = {
  en: 'Run `lockproof check --fix`, because {{reason}}',
  zh: '请运行 `lockproof check --fix`，因为{{reason}}',
};
const ENDING: Text = {
  en: ' {{advice}}. See `lockproof explain {{rule}}`.',
  zh: '{{advice}}。详见 `lockproof explain {{rule}}`。',
};

/** @param rule its name without the prefix */
export function byHand(declined: Declined | Reason, rule: string): Text {
  const { reason, message } =
    typeof declined === 'string' ? { reason: declined, message: REASONS[declined] } : declined;
  const advice = reason === 'otherFiles' ? BY_CLI : BY_HAND;
  const write = (language: keyof Text): string =>
    fill(ENDING[language], { advice: fill(advice[language], { reason: message[language] }), rule });
  return { en: write('en'), zh: write('zh') };
}

export interface ByHand {
  /** "Fix it by hand, because …" */
  readonly advice: string;
  readonly reason: string;
  /** The section of the rule's page that shows how. */
  readonly page: string;
}

const PATTERNS = (['en', 'zh'] as const).flatMap((language) =>
  [BY_HAND, BY_CLI].map((text) => {
    const advice = `(${fill(text[language], { reason: '(.*)' })})`;
    return {
      language,
      pattern: new RegExp(`^(.*)${fill(ENDING[language], { advice, rule: '([a-z-]+)' })}$`, 's'),
    };
  }),
);

/** Separates the advice from a message, for hosts that show it elsewhere. */
export function splitMessage(text: string): { message: string; byHand: ByHand | null } {
  for (const { language, pattern } of PATTERNS) {
    const [, message, advice, reason, rule] = pattern.exec(text) ?? [];
    if (message && advice && reason && rule)
      return { message, byHand: { advice, reason, page: `${pageOf(rule, language)}#by-hand` } };
  }
  return { message: text, byHand: null };
}
