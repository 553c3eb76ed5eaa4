/** The result of a watch as one self-contained page. It is meant to be shared, so it shows key patterns, and no key. */
import { toSharedPattern } from '../redis/key-pattern.ts';
import type { Texts } from '../texts.ts';
import { extendBars, toBars } from '../ttl/bars.ts';
import { escapeMarkup, toSvg } from '../ttl/svg.ts';
import type { FindingGroup } from './findings.ts';
import type { Measured } from './measures.ts';
import {
  describeFinding,
  drawFinding,
  formatPercentiles,
  listNotes,
  MAX_PATTERNS_SHOWN,
  summarize,
  type WatchResult,
} from './print.ts';

const STYLE = `
:root { color-scheme: light dark; --red: #b3261e; --yellow: #8a6100; --green: #1a7f37; --paper: #fff }
@media (prefers-color-scheme: dark) { :root { --red: #ff8a73; --yellow: #e0b04c; --green: #56d364; --paper: #0d1117 } }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 46rem; margin: 2rem auto; padding: 0 1rem; background: var(--paper); overflow-wrap: anywhere }
h1 { font-size: 1.6rem; margin-bottom: 0 } h2 { font-size: 1.15rem } section { border-top: 1px solid #8886; margin-top: 2rem }
pre { overflow-x: auto; padding: .75rem; border: 1px solid #8886; border-radius: 6px }
table { border-collapse: collapse } th, td { padding: .2rem 1.5rem .2rem 0; text-align: left }
.verdict { border-left: 4px solid; padding: .6rem 1rem; background: #8881; font-weight: 600 }
.red { color: var(--red) } .yellow { color: var(--yellow) } .green { color: var(--green) } svg { max-width: 100%; height: auto }`;

const element = (name: string, text: string, className = ''): string =>
  `<${name}${className && ` class="${className}"`}>${escapeMarkup(text)}</${name}>`;
const row = (cell: 'th' | 'td', texts: readonly string[]): string =>
  `<tr>${texts.map((text) => element(cell, text)).join('')}</tr>`;

/** @param globs those of `--keys`, which may be whole keys */
export function toHtml(result: WatchResult, globs: readonly string[], texts: Texts): string {
  const { watch } = texts;
  const { groups } = result.findings;
  const shown = groups
    .slice(0, MAX_PATTERNS_SHOWN)
    .map((group) => ({ ...group, kind: toSharedPattern(group.kind) }));
  const maskGlobs = (text: string): string =>
    globs.reduce((masked, glob) => masked.replaceAll(glob, () => toSharedPattern(glob)), text);
  const title = watch.pageTitle(result.redis);
  const date = `${result.startedAt.toISOString().slice(0, 19).replace('T', ' ')} UTC`;
  const verdict = summarize(result, texts);
  return [
    `<!doctype html><html lang="${texts.language}"><meta charset="utf-8">`,
    '<meta name="viewport" content="width=device-width">',
    `${element('title', title)}<style>${STYLE}</style>`,
    element('h1', title),
    element(
      'p',
      `${date} · ${watch.progress(Math.ceil(result.durationMs / 1_000), result.commands)} · ${maskGlobs(result.scope)}`,
    ),
    element('p', verdict.text, `verdict ${verdict.color}`),
    ...result.gaps.map((gap) => element('p', maskGlobs(gap), 'yellow')),
    renderOverview(shown, texts),
    groups.length > shown.length ? element('p', watch.morePatterns(groups.length - shown.length)) : '',
    ...listNotes(result, texts, toSharedPattern).map((note) => element('p', note)),
    ...shown.map((group, index) => `<section id="finding-${index}">${renderGroup(group, texts)}</section>`),
    ...result.locks
      .slice(0, MAX_PATTERNS_SHOWN)
      .map((lock) => `<section>${renderLock(lock, texts)}</section>`),
    '</html>\n',
  ].join('\n');
}

function renderOverview(groups: readonly FindingGroup[], { watch }: Texts): string {
  if (groups.length === 0) return '';
  const rows = groups.map(
    ({ kind, fault, count }, index) =>
      `<tr><td><a href="#finding-${index}">${escapeMarkup(kind)}</a>${element('td', watch.faultNames[fault])}<td>${count}</tr>`,
  );
  return `<table>${row('th', watch.columns)}${rows.join('')}</table>`;
}

function renderGroup({ fault, kind, count, examples }: FindingGroup, texts: Texts): string {
  const { watch } = texts;
  const masked = examples.map((finding) => ({ ...finding, key: kind }));
  const items = masked.map((finding) => {
    const mark = finding.isSure ? element('b', watch.surely, 'red') : element('b', watch.probably, 'yellow');
    return `<li>${mark} ${escapeMarkup(describeFinding(finding, texts))}`;
  });
  if (count > masked.length) items.push(element('li', watch.moreFindings(count - masked.length)));
  const drawing = masked[0] ? drawFinding(masked[0], texts) : [];
  return [
    element('h2', `${kind} · ${watch.faultNames[fault]}`),
    `<ul>${items.join('')}</ul>`,
    drawing.length > 0 ? `<pre>${drawing.map(escapeMarkup).join('\n')}</pre>` : '',
    element('p', `→ ${watch.repairs[fault]}`),
  ].join('\n');
}

function renderLock(lock: Measured, { watch }: Texts): string {
  const { kind, ttlMs, holdMs, waitMs, holds } = lock;
  const marks = [
    { name: 'P50', ms: holdMs?.p50 ?? 0 },
    { name: 'P99', ms: holdMs?.p99 ?? 0 },
    ...(ttlMs === null ? [] : [{ name: 'TTL', ms: ttlMs }]),
  ];
  const bars = extendBars(
    toBars(Object.entries(holds).map(([ms, count]) => [Number(ms), count])),
    ttlMs ?? 0,
  );
  return [
    element('h2', toSharedPattern(kind)),
    element('p', watch.usageOf(lock)),
    `<table>${row('th', ['', 'P50', 'P95', 'P99'])}`,
    row('td', [watch.waited, ...formatPercentiles(waitMs)]),
    `${row('td', [watch.held, ...formatPercentiles(holdMs)])}</table>`,
    toSvg([{ title: watch.holdTimes, bars, marks }]),
  ].join('\n');
}
