/** Analyses a program again and again with fewer steps. */
import type { Host } from '../../eslint-plugin/engine/index.ts';
import { analyzeFiles } from './project.ts';

type Files = Parameters<typeof analyzeFiles>[0];

/** The advice to use a library goes to each lock without another finding, so it says nothing about a run. */
export const listFindings = (files: Files, host?: Partial<Host>): string[] =>
  analyzeFiles(files, host).findings.flatMap(({ defect, site }) =>
    defect === 'handWritten' ? [] : `${site.loc.start.line} ${defect}`,
  );

/**
 * The findings that only a cut run has. The limits fall from the length of the longest run.
 * @param factor what is left of a limit in the next one
 */
export function listFindingsOfCutRuns(files: Files, factor: number): string[] {
  let longest = 0;
  const usual = listFindings(files, { onRun: ({ run }) => (longest = Math.max(longest, run.steps)) });
  const added: string[] = [];
  for (let limit = longest; (limit = Math.floor(limit * factor)) > 0;)
    for (const finding of listFindings(files, { stepsPerRun: limit }))
      if (!usual.includes(finding)) added.push(`${finding} in ${limit} steps`);
  return added;
}
