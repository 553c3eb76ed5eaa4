/** A repair by hand in the panel: numbered steps, each with its lines and its code to copy. */
import type { Range } from 'vscode-languageclient';
import type { EditorStep, Place, RepairByHand } from '../../protocol/messages.ts';
import { splitAtCode } from '../../protocol/names.ts';
import { escape } from './html.ts';

export interface RepairSection extends Pick<RepairByHand, 'obstacle' | 'steps' | 'summary'> {
  /** True if the user has asked for the repair, and not for the race. */
  readonly isFirst: boolean;
  readonly texts: Readonly<Record<'copy' | 'example' | 'heading' | 'obstacle' | 'topOfFile', string>>;
  readonly links: {
    readonly open: (place: Place) => string;
    readonly copy: (code: string) => string;
    readonly example: string;
  };
}

export function renderRepair(section: RepairSection): string {
  const { summary, obstacle, steps, texts, links } = section;
  const render = (isAlternative: boolean): string[] =>
    steps.filter((step) => step.isAlternative === isAlternative).map((step) => renderStep(step, section));
  const numbered = render(false).map((step) => `<li>${step}</li>`);
  return `<section class="repair">
<h2>${escape(texts.heading)}</h2>
<p class="summary">${escape(summary)}</p>
${obstacle ? `<p>${escape(texts.obstacle)} ${renderPlace(obstacle, section)}</p>` : ''}
${numbered.length > 0 ? `<ol>${numbered.join('\n')}</ol>` : ''}
${render(true).join('\n')}
<p><a href="${escape(links.example)}">${escape(texts.example)}</a></p>
</section>`;
}

function renderStep({ text, places, header, code }: EditorStep, section: RepairSection): string {
  const sentence = splitAtCode(text)
    .map((part, index) => (index % 2 === 1 ? `<code>${escape(part.slice(1, -1))}</code>` : escape(part)))
    .join('');
  const lines = new Set(places.map((place) => renderPlace(place, section)));
  return `<p>${sentence} ${[...lines].join(', ')}</p>
${renderCode(header, section.texts.topOfFile, section)}${renderCode(code, '', section)}`;
}

const renderPlace = (place: Place, { links }: RepairSection): string =>
  `<a href="${escape(links.open(place))}">${escape(place.name)}:${place.line}</a>`;

const renderCode = (code: string, caption: string, { texts, links }: RepairSection): string =>
  code &&
  `<figure><figcaption><span>${escape(caption)}</span><a href="${escape(links.copy(code))}">${escape(texts.copy)}</a></figcaption><pre><code>${escape(code)}</code></pre></figure>`;

/** The steps stay while the user follows them, so their lines have to follow an edit. Its lines count from 0. */
export function followEdit(
  repair: RepairByHand,
  isEdited: (uri: string) => boolean,
  { range: { start, end }, text }: { readonly range: Range; readonly text: string },
): RepairByHand {
  const added = text.split('\n').length - 1 - (end.line - start.line);
  const follow = (place: Place): Place => {
    const line = place.line - 1;
    const isBelow = line > end.line || (line === end.line && end.character === 0);
    if (!isEdited(place.uri) || line < start.line) return place;
    // A line that is itself replaced leads to the start of its replacement.
    return { ...place, line: isBelow ? place.line + added : start.line + 1 };
  };
  return {
    ...repair,
    obstacle: repair.obstacle && follow(repair.obstacle),
    steps: repair.steps.map((step) => ({ ...step, places: step.places.map(follow) })),
  };
}

export const REPAIR_STYLE = `
h2 { font-size: 1.2em; font-weight: 600; margin: 0; }
.repair p { margin: .5em 0; overflow-wrap: anywhere; }
.repair .summary::first-letter { text-transform: uppercase; }
.repair p a { text-decoration: underline; }
.repair ol { padding-left: 1.75em; }
.repair li { margin-bottom: 1em; }
figure { margin: .5em 0; border: 1px solid var(--vscode-panel-border); border-radius: 4px; background: var(--vscode-textCodeBlock-background); }
figcaption { display: flex; justify-content: space-between; gap: 1em; padding: .25em .75em 0; font-size: .9em; }
pre { margin: 0; padding: .25em .75em .5em; white-space: pre-wrap; overflow-wrap: anywhere; }
`;
