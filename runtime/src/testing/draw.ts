/** Draws a report as a timeline: which actors believe that they hold the lock, and whose value the key has. */
import type { ObservedStep, TimelineReport } from './run.ts';
import type { Actor } from './timelines.ts';

export interface DrawOptions {
  /** What to write beside a step: the command that was sent, the line it was sent from. */
  note?: (step: ObservedStep, index: number) => string | null;
}

/** The lines of the drawing, without colours. The line of a step that broke the lock has a `!`. */
export function drawTimeline(report: TimelineReport, options: DrawOptions = {}): string[] {
  const times = report.steps.map(({ atMs }) => `${String(Math.round(atMs))} ms`);
  const room = Math.max(...times.map((time) => time.length));
  const lanes = new Lanes();
  const rows = report.steps.map((step, i) => {
    const text = options.note?.(step, i) ?? describeStep(step);
    return `${(times[i] ?? '').padStart(room)} ${step.ok ? ' ' : '!'} ${lanes.after(step)}  ${text}`;
  });
  return [`${report.key}  TTL ${String(report.ttlMs)} ms`, `${' '.repeat(room)}   A B Redis`, ...rows];
}

/** The state of the drawing's columns after each step. */
class Lanes {
  /** The actors that have acquired and not yet released. */
  readonly #holders = new Set<Actor>();
  /** Whose value the key has; blank until it is inspected. */
  #owner = '–';

  after({ step, observed }: ObservedStep): string {
    const { who, what } = step;
    if (what === 'acquire' && observed === 'taken') {
      this.#holders.add(who);
      this.#owner = who;
    }
    if (what === 'release' || what === 'overtaken') this.#holders.delete(who);
    if (what === 'overtaken') this.#holders.add(who === 'A' ? 'B' : 'A');
    if (what === 'release' || what === 'overtaken' || what === 'race') this.#owner = ' ';
    if (what === 'pause' && observed === 'expired') this.#owner = '–';
    if (what === 'check') this.#owner = observed === 'nobody' ? '–' : observed;
    const lane = (actor: Actor): string => {
      if (who === actor || what === 'race') return what === 'pause' ? '░' : '●';
      return this.#holders.has(actor) ? '┃' : '·';
    };
    return `${lane('A')} ${lane('B')}   ${this.#owner}  `;
  }
}

export function describeStep({ step, observed, ok }: ObservedStep): string {
  const broken = ok ? '' : ` (expected: ${step.expected})`;
  switch (step.what) {
    case 'acquire':
      // Elsewhere, `taken` means that somebody else holds the lock.
      return `${step.who} tries to acquire: ${(observed + broken).replace('taken', 'acquired')}`;
    case 'pause':
      return `${step.who} pauses past its TTL: the key ${observed === 'expired' ? 'has expired' : 'remains'}${broken}`;
    case 'release':
      return `${step.who} releases${step.expected === 'ended' ? '' : `: ${observed}${broken}`}`;
    case 'overtaken':
      return `${step.who} releases; between two commands the lock expires, and ${step.who === 'A' ? 'B' : 'A'} acquires it${broken}`;
    case 'renew':
      return `${step.who} renews: ${observed}${broken}`;
    case 'race':
      return `A and B try to acquire at once: ${observed}${broken}`;
    case 'ttl':
      return `the TTL of the key: ${observed}${broken}`;
    case 'values':
      return `the values of A and B: ${observed}${broken}`;
    case 'check':
      return observed === 'nobody'
        ? `the key is gone${broken}`
        : `the key holds ${observed}'s value${broken}`;
  }
}
