/** The last sentence of a message whose finding `eslint --fix` leaves: the command that fixes it, or the reason why none does. */
import type { Fix } from '../fixes/result.js';
import { RULE_DEFINITIONS } from '../rules/index.js';
import { pageOf } from '../support/page.js';
import { escapeRegExp } from '../support/regexp.js';
import { fill, type Text } from '../support/text.js';
import { REASONS } from '../fixes/texts.js';

const LANGUAGES = ['en', 'zh'] as const;

/** Plug'n'Play has no `node_modules/.bin` for npx to look in. `--no` keeps npx from downloading a package of that name. */
const PROGRAM = `${process.versions.pnp ? 'yarn' : 'npx --no'} lockproof`;

const BY_HAND: Text = { en: 'Fix it by hand, because {{reason}}', zh: '请手动修复，因为{{reason}}' };
const BY_HAND_ENDING: Text = {
  en: ` {{advice}}. See \`${PROGRAM} explain {{rule}}\`.`,
  zh: `{{advice}}。详见 \`${PROGRAM} explain {{rule}}\`。`,
};
const RUN: Text = { en: 'Run `{{command}}`', zh: '请运行 `{{command}}`' };
const RUN_ENDING: Text = { en: ' {{advice}}.', zh: '{{advice}}。' };
const NEEDS_REVIEW: Text = { en: 'the fix needs a review', zh: '这项修复需要人工确认' };

const FIX = `${PROGRAM} check --fix`;
const COMMANDS = { safe: FIX, unsafe: `${FIX} --unsafe-fixes` };

const inBoth = (write: (language: keyof Text) => string): Text => ({ en: write('en'), zh: write('zh') });

/** @param rule its name without the prefix */
export const adviseByHand = (reason: Text, rule: string): Text =>
  inBoth((language) =>
    fill(BY_HAND_ENDING[language], { advice: fill(BY_HAND[language], { reason: reason[language] }), rule }),
  );

/** @param fix what `lockproof check` would do about the finding */
export const adviseOn = (fix: Fix, rule: string): Text =>
  fix.kind === 'declined'
    ? adviseByHand(fix.message, rule)
    : inBoth((language) =>
        fill(RUN_ENDING[language], { advice: fill(RUN[language], { command: COMMANDS[fix.kind] }) }),
      );

interface SplitMessage {
  readonly message: string;
  readonly byHand: {
    /** "Fix it by hand, because …" or "Run …" */
    readonly advice: string;
    readonly reason: string;
    /** The section of the rule's page that shows how. */
    readonly page: string;
  } | null;
}

/** Separates the advice from a message, for hosts that show it elsewhere. */
export function splitMessage(text: string): SplitMessage {
  for (const language of LANGUAGES) {
    const { message, advice, reason, rule } =
      splitReason(text, language) ?? splitCommand(text, language) ?? {};
    if (message && advice && reason && rule)
      return { message, byHand: { advice, reason, page: `${pageOf(rule, language)}#by-hand` } };
  }
  return { message: text, byHand: null };
}

type Parts = Partial<Record<'advice' | 'message' | 'reason' | 'rule', string | undefined>>;

function splitReason(text: string, language: keyof Text): Parts | undefined {
  const advice = `(?<advice>${fill(BY_HAND[language], { reason: '(?<reason>.*)' })})`;
  const ending = fill(BY_HAND_ENDING[language], { advice, rule: '(?<rule>[a-z-]+)' });
  return new RegExp(`^(?<message>.*)${ending}$`, 's').exec(text)?.groups;
}

function splitCommand(text: string, language: keyof Text): Parts | undefined {
  const advice = `(?<advice>${fill(RUN[language], { command: `${FIX}[^\`]*` })})`;
  const parts = new RegExp(`^(?<message>.*)${fill(RUN_ENDING[language], { advice })}$`, 's').exec(
    text,
  )?.groups;
  const reason = text.includes(COMMANDS.unsafe) ? NEEDS_REVIEW : REASONS.otherFiles;
  return parts && { ...parts, reason: reason[language], rule: findRuleOf(parts.message ?? '', language) };
}

function findRuleOf(message: string, language: keyof Text): string | undefined {
  const isFilledFrom = (template: Text): boolean =>
    new RegExp(
      `^${template[language]
        .split(/\{\{\w+\}\}/)
        .map(escapeRegExp)
        .join('.*')}$`,
      's',
    ).test(message);
  return RULE_DEFINITIONS.find(({ messages }) => Object.values(messages).some(isFilledFrom))?.name;
}
