/** Shows both shops while they sell, and hands the buttons on to the service. */
import { drawChart, drawShelf } from './draw.js';
import { language, otherLanguage, texts } from './texts.js';

const EVERY_MS = 250;
/** The values that are drawn over time; the first one is the stronger line. */
const FIGURES = {
  units: ({ units }) => [units],
  holders: ({ holders }) => [holders],
  lost: ({ lost }) => (lost === null ? [] : [lost]),
  waitMs: ({ waitMs }) => [waitMs.p50, waitMs.p99],
  holdMs: ({ holdMs }) => [holdMs.p50, holdMs.p99],
};
const start = document.querySelector('#start');
const customers = document.querySelector('#customers');
const history = { wrong: [], right: [] };

const copy = (template) => document.querySelector(template).content.cloneNode(true);
const send = (path, method = 'POST', body = undefined) =>
  fetch(path, { method, body, headers: body ? { 'content-type': 'application/json' } : {} });

function layOut() {
  document.documentElement.lang = language;
  document.title = `${texts.title} · Lockproof`;
  for (const element of document.querySelectorAll('[data-text]')) {
    element.textContent = texts[element.dataset.text];
  }
  const link = document.querySelector('header a');
  link.lang = otherLanguage;
  link.href = `?lang=${otherLanguage}`;
  for (const name of Object.keys(history)) {
    const section = document.querySelector(`#${name}`);
    section.append(copy('#shop'));
    section.querySelector('h2').textContent = texts[name];
    section.querySelector('.how').textContent = texts[`${name}How`];
    for (const figure of Object.keys(FIGURES)) {
      const row = copy('#figure').firstElementChild;
      row.dataset.figure = figure;
      row.querySelector('th').textContent = texts[figure];
      section.querySelector('tbody').append(row);
    }
  }
}

const duration = (ms) => (ms < 1_000 ? `${ms} ms` : `${(ms / 1_000).toFixed(1)} s`);

function verdictOf({ running, units }, shop) {
  if (shop.placed > units) return ['bad', texts.oversold(shop.placed - units)];
  if (running) return ['', texts.selling(shop.placed, units)];
  if (shop.placed === 0) return ['', texts.ready];
  const agree = shop.units + shop.placed === units && shop.charged === shop.placed;
  return agree ? ['good', texts.agree] : ['bad', texts.differ];
}

function show(name, state) {
  const shop = state[name];
  const section = document.querySelector(`#${name}`);
  const [kind, words] = verdictOf(state, shop);
  const verdict = section.querySelector('.verdict');
  verdict.className = `verdict ${kind}`;
  // Read aloud when it is final, not at each book.
  verdict.ariaLive = state.running ? 'off' : 'polite';
  if (verdict.textContent !== words) verdict.textContent = words;
  const shelf = section.querySelector('.shelf');
  drawShelf(shelf, { units: state.units, left: shop.units, sold: shop.placed });
  shelf.setAttribute('aria-label', `${texts.units}: ${shop.units}`);
  for (const [figure, valuesOf] of Object.entries(FIGURES)) {
    const row = section.querySelector(`[data-figure=${figure}]`);
    const values = valuesOf(shop);
    const words = figure.endsWith('Ms') ? values.map(duration) : values;
    row.querySelector('.value').textContent =
      words.length > 0 ? words.join(' / ').replace('-', '−') : texts.untold;
    drawChart(row.querySelector('.chart'), history[name], valuesOf);
  }
}

async function refresh() {
  const state = await (await fetch('state')).json();
  const ended = start.disabled && !state.running;
  start.disabled = state.running;
  start.textContent = state.running ? texts.running : texts.start;
  document.querySelector('fieldset').disabled = !state.running;
  document.querySelector('.story').textContent = texts.story(
    state.orders.toLocaleString(language),
    state.units.toLocaleString(language),
  );
  for (const name of Object.keys(history)) {
    const faults = state.faults.filter(({ where }) => where.includes(name));
    if (state.running || ended) history[name].push({ ...state[name], faults: faults.length });
    document.querySelector(`#${name} p.faults`).textContent = faults
      .map(({ what }) => texts[`${what}Broke`])
      .join(' · ');
    show(name, state);
  }
  // Not under the hand that moves it.
  if (!customers.matches(':active')) customers.value = state.customers;
  customers.nextElementSibling.textContent = state.customers;
}

layOut();
start.addEventListener('click', async () => {
  start.disabled = true;
  for (const name of Object.keys(history)) history[name] = [];
  await send('sale');
});
customers.addEventListener('input', () =>
  send('customers', 'PUT', JSON.stringify({ customers: Number(customers.value) })),
);
for (const button of document.querySelectorAll('[data-break]')) {
  button.addEventListener('click', () => send(`break/${button.dataset.break}`));
}
for (;;) {
  await refresh().catch(() => undefined);
  await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
}
