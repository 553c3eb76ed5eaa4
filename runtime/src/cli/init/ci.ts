/** The last steps of `init --ci`: it offers a baseline of the findings that are left, and a job that fails on new ones. */
import { writeBaseline } from '../check/baseline.js';
import type { Run } from '../check/run.js';
import { formatCommand } from '../invocation.js';
import { relativePath } from '../paths.js';
import { writeInto } from '../project.js';
import { BASELINE_FILE, planBaselineKeys } from './baseline.js';
import { formatText, showChanges, type TextChange } from './edits.js';
import { planJobs } from './jobs.js';

export interface CiSetup {
  /** The baseline that the configuration now names; null if that has not changed. */
  readonly baseline: string | null;
  /** The files that have gained a job. */
  readonly jobs: readonly string[];
}

export const NO_CI_SETUP: CiSetup = { baseline: null, jobs: [] };

/** @param isConfirmed true with `--yes` */
export async function setUpCi(run: Run, isConfirmed: boolean): Promise<CiSetup> {
  const { terminal, texts, result, model } = run;
  const offer = async (drafts: readonly TextChange[], question: string): Promise<boolean> => {
    if (drafts.length === 0) return false;
    const changes = await Promise.all(
      drafts.map(async (draft) => ({ ...draft, after: await formatText(draft, model) })),
    );
    terminal.say();
    showChanges(changes, terminal);
    const answer = isConfirmed || (await terminal.ask(question));
    if (answer === null) terminal.say(texts.init.notAsked(question, formatCommand('init', '--ci', '--yes')));
    for (const { path, after } of answer ? changes : []) writeInto(path, after);
    return answer === true;
  };

  // An earlier baseline stays as it is, so that the findings which it lacks go on failing.
  const isRecorded = model.readBaseline(BASELINE_FILE) !== null;
  const question = isRecorded
    ? texts.init.useBaseline(BASELINE_FILE)
    : texts.init.recordBaseline(BASELINE_FILE);
  const hasBaseline = await offer(planBaselineKeys(run), question);
  if (hasBaseline && !isRecorded) await writeBaseline(BASELINE_FILE, result, run);
  if (hasBaseline)
    terminal.say(texts.init.baselineNamed(BASELINE_FILE, formatCommand('check', '--no-baseline')));

  const planned = planJobs(process.cwd());
  const files = planned.map(({ path }) => relativePath(path));
  const jobs = (await offer(planned, texts.init.addJob(files.join(', ')))) ? files : [];
  if (jobs.length > 0) terminal.say(texts.init.jobAdded(jobs.join(', ')));
  return { baseline: hasBaseline ? BASELINE_FILE : null, jobs };
}
