/** Why a finding comes without a repair. A repair that refuses answers one of these names in place of its edits. */
import { pageOf } from '../page.js';
import { fill, type Text } from '../text.js';
import { REASONS, type Reason } from './texts.js';

export type { Reason };

/** What a message ends with, before the address of the page. */
const ADVICE: Text = {
  en: 'Repair it by hand, because {{reason}}',
  zh: '请手动修复，因为{{reason}}',
};
const END: Text = {
  en: ' {{advice}}. See `npx lockproof explain {{rule}}`.',
  zh: '{{advice}}。详见 `npx lockproof explain {{rule}}`。',
};

/**
 * The last sentence of a message.
 * @param rule its name without the prefix
 */
export function byHand(reason: Reason, rule: string, _guide?: string | null): Text {
  const inLanguage = (language: keyof Text): string =>
    fill(END[language], {
      advice: fill(ADVICE[language], { reason: REASONS[reason][language] }),
      rule,
    });
  return { en: inLanguage('en'), zh: inLanguage('zh') };
}

export interface ByHand {
  /** "Repair it by hand, because …" */
  readonly advice: string;
  readonly reason: string;
  /** The page of the rule, where it shows how. */
  readonly page: string;
}

const PARTS = (['en', 'zh'] as const).map((language) => {
  const advice = `(${fill(ADVICE[language], { reason: '(.*)' })})`;
  return {
    language,
    pattern: new RegExp(`^(.*)${fill(END[language], { advice, rule: '([a-z-]+)' })}$`, 's'),
  };
});

/** Takes a message apart, for those who show the advice in a place of its own. */
export function splitMessage(text: string): { message: string; byHand: ByHand | null } {
  for (const { language, pattern } of PARTS) {
    const [, message, advice, reason, rule] = pattern.exec(text) ?? [];
    if (message && advice && reason && rule)
      return { message, byHand: { advice, reason, page: `${pageOf(rule, language)}#by-hand` } };
  }
  return { message: text, byHand: null };
}
