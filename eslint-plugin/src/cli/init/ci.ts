/** The last steps of `init --ci`: it offers a baseline of the findings that are left, and a job that fails on new ones. */
import { formatChange, readBaseline, type TextChange } from '../../api/index.ts';
import { planRecording } from '../check/baseline.ts';
import type { Run } from '../check/run.ts';
import { formatCommand } from '../shared/invocation.ts';
import { relativePath } from '../shared/paths.ts';
import type { FileWrite } from '../shared/replace-files.ts';
import { writeFiles } from '../shared/write-files.ts';
import { BASELINE_FILE, planBaselineKeys } from './baseline.ts';
import { showChanges, toFileWrite } from './edits.ts';
import { planJobs } from './jobs.ts';

export interface CiSetup {
  /** The baseline that the configuration now names; null if that has not changed. */
  readonly baseline: string | null;
  /** The files that have gained a job. */
  readonly jobs: readonly string[];
}

export const NO_CI_SETUP: CiSetup = { baseline: null, jobs: [] };

/** @param isConfirmed true with `--yes` */
export async function setUpCi(run: Run, isConfirmed: boolean): Promise<CiSetup> {
  const { terminal, texts, result } = run;
  /** @returns the writes that the user has agreed to */
  const offer = async (drafts: readonly TextChange[], question: string): Promise<FileWrite[]> => {
    if (drafts.length === 0) return [];
    const changes = await Promise.all(
      drafts.map(async (draft) => ({ ...draft, after: await formatChange(draft) })),
    );
    terminal.say();
    showChanges(changes, terminal);
    const answer = isConfirmed || (await terminal.ask(question));
    if (answer === null) terminal.say(texts.init.notAsked(question, formatCommand('init', '--ci', '--yes')));
    return answer ? changes.map((change) => toFileWrite(change, texts)) : [];
  };

  // An earlier baseline stays as it is, so that the findings which it lacks go on failing.
  const isRecorded = readBaseline(BASELINE_FILE) !== null;
  const question = isRecorded
    ? texts.init.useBaseline(BASELINE_FILE)
    : texts.init.recordBaseline(BASELINE_FILE);
  const keys = await offer(planBaselineKeys(run), question);
  const hasBaseline = keys.length > 0;
  // A configuration that names a missing baseline would fail every check, so both are written together.
  const recording = hasBaseline && !isRecorded ? await planRecording(BASELINE_FILE, result, run) : null;
  await writeFiles([...keys, ...(recording?.writes ?? [])], run);
  if (hasBaseline)
    terminal.say(texts.init.baselineNamed(BASELINE_FILE, formatCommand('check', '--no-baseline')));

  const planned = planJobs(process.cwd());
  const files = planned.map(({ path }) => relativePath(path));
  const agreed = await offer(planned, texts.init.addJob(files.join(', ')));
  await writeFiles(agreed, run);
  const jobs = agreed.length > 0 ? files : [];
  if (jobs.length > 0) terminal.say(texts.init.jobAdded(jobs.join(', ')));
  return { baseline: hasBaseline ? BASELINE_FILE : null, jobs };
}
