/** B had the lock first, and A reads it, finds it too old and deletes it. A third request may have done so a moment before. */
import { blameOf } from '../trace.js';
import { does, entryOf, harmDone, looksAt, type Case } from './case.js';
import { isAbout, steers } from './steering.js';

const MOST_TURNS = 3;

export function takeover({ hold, refusal: { trace }, again, report }: Case): void {
  const read = trace.commands.flatMap((command) => (looksAt(command, hold) ? (command.reply ?? []) : []));
  const turned = trace.run.choices
    .filter(({ condition }) => read.some((value) => isAbout(condition, value)))
    .slice(0, MOST_TURNS)
    .map(({ id, value }) =>
      again({ ...trace.plan, ways: new Map([...(trace.plan.ways ?? []), [id, !value]]) }),
    );
  for (const raced of [trace, ...turned]) {
    const [act] = harmDone(raced, 0, hold);
    if (!act || !does(act, 'deletes') || act.effect.range || entryOf(act.command) !== entryOf(hold.taken))
      continue;
    const other = raced.commands.find((look) => steers(look, act.command, raced));
    if (other) report({ defect: 'compareInClient', site: blameOf(act.command, hold.key), other, raced });
  }
}
