/** GitHub and GitLab show a finding beside a change only if it is on a changed line. So a new call of a recorded helper is marked itself. */
import type { Location } from '../../../api/index.ts';
import { durationIn } from '../../../support/text.ts';
import { relativePath } from '../../shared/paths.ts';
import { singleLine } from '../../shared/terminal.ts';
import type { ReportedFinding } from '../result.ts';
import type { Run } from '../run.ts';

interface Annotation {
  readonly finding: ReportedFinding;
  readonly place: Location;
  readonly message: string;
}

export const listAnnotations = ({ result, analyzer: { setup }, texts }: Run): Annotation[] =>
  result.findings.flatMap((finding): Annotation | Annotation[] => {
    const { newCalls, headline, path, line } = finding;
    if (!newCalls) return { finding, place: finding, message: finding.message };
    // The rest of the helper's message tells of its own TTL and lines.
    return newCalls.map((call) => ({
      finding,
      place: call,
      message: texts.check.atNewCall(
        headline,
        `${relativePath(path, setup.root)}:${line}`,
        call.keyPattern && singleLine(call.keyPattern),
        call.ttlMs === null ? null : durationIn(setup.language, call.ttlMs),
      ),
    }));
  });
