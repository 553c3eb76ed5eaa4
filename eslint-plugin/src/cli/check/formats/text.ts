/** The default output: one entry per defect, then the undecided locks. `--locks` lists every lock first. */
import { listEntries } from '../repairs.ts';
import { listUndecided, verdictOf } from '../result.ts';
import type { Run } from '../run.ts';
import { formatDefect } from './defect.ts';
import { formatLock } from './lock.ts';
import { printSummary } from './summary.ts';
import {
  describeSettling,
  explainDoubt,
  formatPosition,
  locateLock,
  nameLock,
  paragraph,
} from './wording.ts';
import { formatRerun } from './hints.ts';

/** More previews would bury the other entries; `--fix-dry-run` prints them all. */
const MAX_PREVIEWS = 2;

export async function printText(run: Run): Promise<void> {
  const { options, terminal } = run;
  // A preview prints the patch in place of the findings, so that `git apply` can read the output.
  if (options.fix === 'preview') {
    printSummary(run);
    return;
  }
  if (options.listsLocks) printLocks(run);
  const defects = await listEntries(run);
  const previewed = defects
    .filter(({ findings }) => findings[0].fix && findings[0].fix.kind !== 'declined')
    .slice(0, MAX_PREVIEWS);
  for (const defect of defects)
    terminal.say([...(await formatDefect(defect, previewed.includes(defect), run)), ''].join('\n'));
  const unplanned = defects.filter(({ findings }) => !findings[0].fix).length;
  const [{ check }, command] = [run.texts, formatRerun(options, '--fix-dry-run', '--unsafe-fixes')];
  if (unplanned > 0)
    terminal.say(
      `${unplanned < defects.length ? check.moreFixes(unplanned, command) : check.noFixesPlanned(command)}\n`,
    );
  else if (run.analyzer.previews.budget?.hasRefusedDiff) terminal.say(`${check.fewerPreviews(command)}\n`);
  if (!options.listsLocks) printUndecided(run);
  printSummary(run);
}

/** The short entries come first, so that those which need attention stand next to the findings. */
function printLocks(run: Run): void {
  const { result, options, terminal } = run;
  const passing = result.locks.filter((lock) => verdictOf(lock, options) === 'pass');
  if (passing.length > 0) terminal.say(`${passing.map((lock) => formatLock(lock, run)).join('\n')}\n`);
  for (const lock of result.locks) if (!passing.includes(lock)) terminal.say(formatLock(lock, run));
}

function printUndecided(run: Run): void {
  const { result, options, terminal, texts } = run;
  // `--rule` asks about one defect, not about the state of each lock.
  const locks = options.rules && options.failOn !== 'undecided' ? [] : listUndecided(result);
  for (const lock of locks) {
    const location = locateLock(lock);
    const level = terminal.styled('yellow', texts.check.levels.undecided);
    if (!location) continue;
    terminal.say(`${formatPosition(location)}  ${level}  ${nameLock(lock)}`);
    terminal.say(paragraph(explainDoubt(lock, run), run));
    terminal.say(`${paragraph(`→ ${describeSettling(lock, run)}`, run)}\n`);
  }
}
