/** Shapes as SVG has them. */
const BOOK = { width: 6, height: 14 };
const STEP = { x: 8, y: 18 };
const A_BOARD = 40;

/** Draws each book: in stock, sold, or sold without ever having been there. */
export function drawShelf(shelf, { units, left, sold }) {
  const boards = Math.ceil(units / A_BOARD) + 1;
  shelf.setAttribute('viewBox', `0 0 ${A_BOARD * STEP.x} ${boards * STEP.y}`);
  const books = (from, to) =>
    Array.from({ length: Math.max(0, to - from) }, (_, index) => {
      const [x, y] = [((from + index) % A_BOARD) * STEP.x, Math.floor((from + index) / A_BOARD) * STEP.y];
      return `M${x} ${y}h${BOOK.width}v${BOOK.height}h-${BOOK.width}z`;
    }).join('');
  const gone = units - Math.max(0, left);
  shelf.querySelector('.sold').setAttribute('d', books(0, gone));
  shelf.querySelector('.left').setAttribute('d', books(gone, units));
  shelf.querySelector('.oversold').setAttribute('d', books(units, Math.max(units, sold)));
}

/** Draws one or two values over time, from 0 to the largest of them, and a line for each fault. */
export function drawChart(chart, history, valuesOf) {
  const x = (index) => (100 * index) / Math.max(1, history.length - 1);
  const largest = Math.max(1, ...history.flatMap((side) => valuesOf(side)));
  const lines = [...chart.querySelectorAll('polyline')].reverse();
  for (const [number, line] of lines.entries()) {
    const points = history.map((side, index) => {
      const value = valuesOf(side)[number];
      return value === undefined ? '' : `${x(index)},${19 - (18 * value) / largest}`;
    });
    line.setAttribute('points', points.join(' '));
  }
  const faults = history.flatMap((side, index) =>
    side.faults > (history[index - 1]?.faults ?? 0) ? [`M${x(index)} 0V20`] : [],
  );
  chart.querySelector('.faults').setAttribute('d', faults.join(''));
}
