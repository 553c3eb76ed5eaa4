/** The race as a picture: a lane for each request, and between them the lock as a bar on the side of its holder. */
import type { Contender, RaceStep } from '../../protocol/messages.ts';
import { escape } from './html.ts';
import { renderRepair, REPAIR_STYLE, type RepairSection } from './repair.ts';

export interface PageContent {
  readonly heading: string;
  readonly summary: string;
  readonly steps: readonly RaceStep[];
  /** The Fix button with its description, or the reason why there is no fix. */
  readonly action?: { readonly advice: string; readonly canFix: boolean; readonly href: string } | undefined;
  readonly repair?: RepairSection | undefined;
}

interface PageParts {
  readonly language: string;
  /** Allows the page's style sheet and script under its content security policy. */
  readonly nonce: string;
  readonly title: string;
  readonly texts: {
    readonly request: (who: Contender) => string;
    readonly lock: string;
    readonly fix: string;
    readonly holds: (who: Contender) => string;
    readonly isFree: string;
  };
  readonly linkTo: (uri: string, range: NonNullable<RaceStep['range']>) => { label: string; href: string };
}

/** Sends the address of a clicked link to the panel. In Restricted Mode, VS Code would ask for trust before it followed one. */
const SCRIPT = `
const editor = acquireVsCodeApi();
addEventListener('click', (event) => {
  const link = event.target.closest('a');
  if (!link) return;
  event.preventDefault();
  event.stopPropagation();
  editor.postMessage(link.getAttribute('href'));
}, true);`;

/** The page loads nothing; its links are editor commands. */
export function renderPage(
  { heading, summary, steps, action, repair }: PageContent,
  parts: PageParts,
): string {
  const { language, nonce, title, texts } = parts;
  const race = steps.length > 0 ? [renderLanes(steps, parts)] : [];
  const byHand = repair ? [renderRepair(repair)] : [];
  const sections = repair?.isFirst ? [...byHand, ...race] : [...race, ...byHand];
  return `<!doctype html>
<html lang="${language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'">
<title>${escape(title)}</title>
<style nonce="${nonce}">${STYLE}${REPAIR_STYLE}</style>
<script nonce="${nonce}">${SCRIPT}</script>
</head>
<body>
<main${sections.length > 1 ? ' class="wide"' : ''}>
<h1>${escape(heading)}</h1>
<p>${escape(summary)}</p>
${action ? `<p class="action">${renderAction(action, texts.fix)}</p>` : ''}
<div class="sections">${sections.join('\n')}</div>
</main>
</body>
</html>`;
}

const renderAction = ({ advice, canFix, href }: NonNullable<PageContent['action']>, label: string): string =>
  canFix
    ? `<a class="button" href="${escape(href)}">${escape(label)}</a><span>${escape(advice)}</span>`
    : `<a href="${escape(href)}">${escape(advice)}</a>`;

function renderLanes(steps: readonly RaceStep[], parts: PageParts): string {
  const { texts, title } = parts;
  return `<section class="race">
<div class="lanes" aria-hidden="true"><b>${escape(texts.request('A'))}</b><small>${escape(texts.lock)}</small><b>${escape(texts.request('B'))}</b></div>
<ol aria-label="${escape(title)}">
${steps.map((step, index) => renderStep(step, steps[index - 1], parts)).join('\n')}
</ol>
</section>`;
}

function renderStep(step: RaceStep, before: RaceStep | undefined, { texts, linkTo }: PageParts): string {
  const { who, text, code, uri, range, redis, holder, isHarm } = step;
  // The function is named where it changes.
  const within = step.within === before?.within ? null : step.within;
  const link = range && linkTo(uri, range);
  const place = [within, link?.label.replaceAll(' ', '\u00A0')].filter(Boolean).join(' · ');
  const details = [
    link ? `<a href="${escape(link.href)}">${escape(place)}</a>` : '',
    redis ? `<small>${escape(redis)}</small>` : '',
  ];
  const changed = holder === (before?.holder ?? null) ? '' : holder ? texts.holds(holder) : texts.isFree;
  return `<li class="${who}${isHarm ? ' harm' : code ? ' fixed' : ''}"><div><strong>${escape(text)}</strong>
${code ? `<code>${escape(code)}</code>` : ''}
<p>${details.join(' ')}</p></div><i class="${holder ?? 'free'}"><span>${escape(changed)}</span></i></li>`;
}

/** Uses only theme colours. The bar is a border, because high-contrast themes drop backgrounds. */
const STYLE = `
body { color: var(--vscode-foreground); background: var(--vscode-editor-background); font: var(--vscode-font-size)/1.45 var(--vscode-font-family); padding: 1em; }
main { max-width: 44em; margin: auto; }
main.wide { max-width: 80em; }
.sections { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(28em, 100%), 1fr)); gap: 1.75em 3em; margin-top: 1.75em; }
h1 { font-size: 1.5em; font-weight: 600; margin: 0; }
p, ol { margin: 0; padding: 0; }
small, .race li p { font-size: .9em; }
.lanes, .race li { display: grid; grid-template-columns: 1fr 3.5em 1fr; }
.lanes { margin-bottom: .5em; }
.lanes small { text-align: center; }
.lanes b { border-bottom: 3px solid var(--vscode-charts-blue); }
.lanes small + b { border-color: var(--vscode-charts-green); }
.race li { list-style: none; }
li div { position: relative; grid-row: 1; padding: .4em 0 .8em; overflow-wrap: anywhere; }
li.B div { grid-column: 3; }
.race li p { display: flex; flex-wrap: wrap; gap: 0 .75em; }
li p small { font-size: 1em; }
strong { display: block; font-weight: 400; text-wrap: balance; }
strong + code { display: block; }
code { padding: 0; color: inherit; background: none; font-family: var(--vscode-editor-font-family); }
a { color: var(--vscode-textLink-foreground); text-decoration: none; }
a:hover { text-decoration: underline; }
a:focus { outline: 1px solid var(--vscode-focusBorder); outline-offset: 2px; }
i { grid-column: 2; grid-row: 1; justify-self: center; width: 1.5em; border: 0 solid; }
i span { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
i.A { border-left-width: .75em; border-color: var(--vscode-charts-blue); }
i.B { border-right-width: .75em; border-color: var(--vscode-charts-green); }
i.free { width: 0; border-left: 2px dotted; }
.action { display: flex; align-items: center; gap: .75em; margin-top: 1em; }
a.button { flex: none; padding: .3em 1.25em; border: 1px solid var(--vscode-button-border, transparent); border-radius: 4px; color: var(--vscode-button-foreground); background: var(--vscode-button-background); }
a.button:hover { text-decoration: none; background: var(--vscode-button-hoverBackground); }
.race li a::after { content: ''; position: absolute; inset: 0; }
.harm div, .fixed div { border: 2px solid var(--vscode-charts-red); border-radius: 4px; padding: .5em .75em; }
.fixed div { border-color: var(--vscode-charts-green); }
.harm strong, .fixed strong { font-weight: 600; }
.harm i.free { border-color: var(--vscode-charts-red); }
`;
