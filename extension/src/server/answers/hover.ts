/** The hover of a finding: one sentence on the harmful moment, links, and why its fix is unsafe or what to repair by hand. The extension shows its steps in the panel. */
import { posix } from 'node:path';
import { MarkupKind, type Hover } from 'vscode-languageserver/node';
import type { EditorStep, RaceStep, RepairByHand } from '../../protocol/messages.ts';
import {
  commandLink,
  encodeLink,
  FIX_FINDING,
  SHOW_RACE,
  SHOW_REPAIR,
  splitAtCode,
} from '../../protocol/names.ts';
import type { EditorFinding } from '../analysis/types.ts';
import type { Window } from '../window.ts';

const escapeMarkdown = (text: string): string => text.replaceAll(/[\\`*_[\]()<>$~&!]/g, '\\$&');

/** Escapes a step's text, but keeps its code spans. */
const escapeAroundCode = (text: string): string =>
  splitAtCode(text)
    .map((part, index) => (index % 2 === 1 ? part : escapeMarkdown(part)))
    .join('');

function formatCode(code: string, language: string): string {
  // The user's code may hold a fence of its own.
  const fence = '`'.repeat(Math.max(2, ...(code.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  return `${fence}${language}\n${code}\n${fence}`;
}

function formatStep(step: EditorStep, index: number, language: string, atTop: string): string {
  const { text, places, header, code, isAlternative } = step;
  const links = new Set(
    places.map(({ uri, name, line }) => `[${escapeMarkdown(name)}:${line}](${encodeLink(uri)}#L${line})`),
  );
  const sentence = `${isAlternative ? '' : `${index + 1}\\. `}${escapeAroundCode(text)} ${[...links].join(', ')}`;
  return [
    sentence,
    code && formatCode(code, language),
    header && `${atTop}\n\n${formatCode(header, language)}`,
  ]
    .filter(Boolean)
    .join('\n\n');
}

/**
 * @param repair given if the finding is known to have no fix
 * @param warning given if its best fix is known to be unsafe
 */
export function createHover(
  uri: string,
  finding: EditorFinding,
  { texts, isExtension }: Window,
  repair?: RepairByHand,
  warning?: string,
): Hover {
  const { race, range, page, id } = finding;
  const { line, moment } = texts.race;
  const placeOf = (step: RaceStep): string | null => {
    if (!step.range) return null;
    const number = step.range.start.line + 1;
    return step.uri === uri
      ? line(number)
      : escapeMarkdown(`${decodeURIComponent(posix.basename(step.uri))}:${number}`);
  };
  const link = (title: string, command: string): string =>
    `[${title}](${commandLink(command, uri, range.start, id)})`;
  const readMore = `[${texts.readMore}](${encodeLink(page)})`;
  const harm = race?.steps.find(({ isHarm }) => isHarm);
  // VS Code shows the message itself, right above; for a hint, only on its first two characters.
  const withoutRace = isExtension && finding.severity !== 'hint' ? null : escapeMarkdown(finding.message);
  const sentence = race && harm ? moment(harm.text, placeOf(harm), race.expiresAfter) : withoutRace;
  // Other editors have neither command links nor the panel, so they get the steps as a list.
  const steps = race?.steps.map(
    (step, index) => `${index + 1}. ${[step.text, placeOf(step)].filter(Boolean).join(' · ')}`,
  );
  const helpers = finding.related
    .filter(({ role }) => role === 'helper')
    .map(
      ({ uri: file, range: { start } }) => `[${texts.openHelper}](${encodeLink(file)}#L${start.line + 1})`,
    );
  const repairLabel = texts.showRepair(
    repair?.steps.filter(({ isAlternative }) => !isAlternative).length ?? 0,
  );
  const links = [
    repair ? link(repairLabel, SHOW_REPAIR) : link(texts.fix, FIX_FINDING),
    race ? link(texts.showRace, SHOW_RACE) : readMore,
    ...helpers,
  ];
  const notice = repair?.title ?? warning;
  const advice = notice && `**${escapeMarkdown(notice)}**`;
  const repairSteps = repair?.steps.map((step, index) =>
    formatStep(step, index, repair.language, texts.atTop),
  );
  const rest = isExtension
    ? [links.join(' · '), advice]
    : [steps?.join('\n'), readMore, advice, repairSteps?.join('\n\n')];
  const value = [sentence, ...rest].filter(Boolean).join('\n\n');
  return { range, contents: { kind: MarkupKind.Markdown, value } };
}
