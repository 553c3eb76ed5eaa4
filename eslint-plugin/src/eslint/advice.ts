/** The last sentence of a message whose finding `eslint --fix` leaves: the command that fixes it, or the repair by hand. */
import { CHANGES } from '../fixes/texts/changes.ts';
import { leavesDecision, summarizeRepair } from '../fixes/repairs/index.ts';
import type { Fix } from '../fixes/result.ts';
import { INSTALL_FOLDER } from '../install-folder.ts';
import { fill, inLanguage, type Phrase, type Text, type TextData } from '../support/text.ts';

/** Plug'n'Play has no `node_modules/.bin` for npx to look in, and npx refuses a project whose `devEngines` names pnpm. */
function findRunner(): string {
  if (process.versions.pnp) return 'yarn';
  // `--no` keeps npx from downloading a package of that name.
  return /[\\/](?:\.pnpm|pnpm[\\/]store)[\\/]/.test(INSTALL_FOLDER) ? 'pnpm exec' : 'npx --no';
}

export const PROGRAM = `${findRunner()} lockproof`;

const BY_HAND: Text = {
  en: 'Repair by hand: {{repair}}{{decision}}',
  zh: '手动修复：{{repair}}{{decision}}',
};
const DECISION: Text = { en: '; {{reason}}', zh: '；{{reason}}' };
const RUN: Text = { en: 'Run `{{command}}`', zh: '请运行 `{{command}}`' };
const REVIEW: Text = { en: '{{run}} and review it. {{doubt}}', zh: '{{run}} 并加以确认：{{doubt}}' };
const SPANS_FILES: Text = { en: 'The fix spans files. {{run}}', zh: '修复涉及多个文件。{{run}}' };
const ENDING: Text = { en: ' {{advice}}.', zh: '{{advice}}。' };

const FIX = `${PROGRAM} check --fix`;

const inBoth = (write: (language: keyof Text) => string): Text => ({ en: write('en'), zh: write('zh') });

const asEnding = (advice: Text, data: TextData): Text =>
  inBoth((language) => fill(ENDING[language], inLanguage({ advice: { ...advice, data } }, language)));

/** In "reason: remedy (place)", the remedy with its colon. */
const REMEDY = { en: /: .*?(?=(?: \([^()]*\))?$)/s, zh: /：.*?(?=(?:（[^（）]*）)?$)/s };

/** ESLint prints a message on one line, so the details are left to `lockproof check`. */
const omitRemedy = (reason: Text): Text =>
  inBoth((language) => reason[language].replace(REMEDY[language], ''));

/**
 * The findings of a lock share their plan but not their repair, so `{{repair}}` stays for `withRepair`.
 * @param reason why there is no fix, if the user can act on that
 */
export const adviseByHand = (reason?: Text): Text =>
  asEnding(BY_HAND, { repair: REPAIR, decision: reason ? { ...DECISION, data: { reason } } : '' });

const REPAIR = '{{repair}}';

/** Completes the advice for one finding. */
export function withRepair(advice: Text, report: Parameters<typeof summarizeRepair>[0]): Text {
  const repair = advice.en.includes(REPAIR) ? summarizeRepair(report) : null;
  return inBoth((language) => advice[language].replace(REPAIR, () => repair?.[language] ?? ''));
}

const adviseCommand = (command: Phrase, spansFiles: boolean): Text =>
  spansFiles ? asEnding(SPANS_FILES, { run: command }) : asEnding(command, command.data ?? {});

const adviseToFix = (spansFiles: boolean): Text =>
  adviseCommand({ ...RUN, data: { command: FIX } }, spansFiles);

function adviseToReview(doubt: Text, spansFiles: boolean): Text {
  const run = { ...RUN, data: { command: `${FIX} --unsafe-fixes` } };
  return adviseCommand({ ...REVIEW, data: { run, doubt } }, spansFiles);
}

/** @param fix what `lockproof check` would do about the finding */
export function adviseOn(fix: Fix, spansFiles: boolean): Text {
  if (fix.kind === 'declined')
    return adviseByHand(leavesDecision(fix.reason) ? omitRemedy(fix.message) : undefined);
  const [doubt] = fix.changes;
  return doubt ? adviseToReview(doubt, spansFiles) : adviseToFix(spansFiles);
}

/** Why ESLint leaves a lock that may have a safe fix. */
export type Refusal = 'addsFinding' | 'spansFiles' | 'unfinished';

export const adviseOnRefusal = (refusal: Refusal): Text =>
  refusal === 'addsFinding'
    ? adviseToReview(CHANGES.addsFinding, false)
    : adviseToFix(refusal === 'spansFiles');
