/** The hover of a finding: one sentence on the harmful moment, then links. */
import { posix } from 'node:path';
import { MarkupKind, type Hover } from 'vscode-languageserver/node';
import type { RaceStep } from '../../protocol/messages.js';
import { commandLink, encodeLink, FIX_FINDING, SHOW_RACE } from '../../protocol/names.js';
import type { EditorFinding } from '../analysis/types.js';
import { textsIn } from '../texts.js';
import type { Window } from '../window.js';
import { raceTextsIn } from './race-texts.js';

const escapeMarkdown = (text: string): string => text.replaceAll(/[\\`*_[\]()<>$~&!]/g, '\\$&');

export function createHover(uri: string, finding: EditorFinding, { language, isExtension }: Window): Hover {
  const { race, range, page, id } = finding;
  const texts = textsIn(language);
  const { line, moment } = raceTextsIn(language);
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
  const links = [link(texts.fix, FIX_FINDING), race ? link(texts.showRace, SHOW_RACE) : readMore, ...helpers];
  const rest = isExtension ? [links.join(' · ')] : [steps?.join('\n'), readMore];
  return {
    range,
    contents: { kind: MarkupKind.Markdown, value: [sentence, ...rest].filter(Boolean).join('\n\n') },
  };
}
