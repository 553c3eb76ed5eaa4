/** The entries of a report, each with its repair by hand if it has no automatic fix. */
import { groupDefects, joinByRepair, type Defect, type Repair } from '../../api/index.ts';
import type { ReportedFinding } from './result.ts';
import type { Run } from './run.ts';

export interface Entry extends Defect<ReportedFinding> {
  readonly repair: Repair | null;
}

/** The same fault in another file gets an entry there. */
const mayJoin = (a: ReportedFinding, b: ReportedFinding): boolean =>
  a.fix?.kind === b.fix?.kind && (a.path === b.path || a.rule !== b.rule);

/** Two defects of one lock, such as a separate EXPIRE and a blind DEL, may end in the same rewrite. */
async function joinByFix(defects: readonly Defect<ReportedFinding>[], { analyzer }: Run): Promise<Entry[]> {
  const resultOf = async (defect: Defect<ReportedFinding>): Promise<string | undefined> => {
    const fix = defect.findings[0].fix && (await analyzer.previews.of(defect));
    return fix?.files.map(({ path, after }) => path + after).join();
  };
  const entries: Entry[] = [];
  for (const defect of defects) {
    const index = entries.findLastIndex(
      ({ locks, findings }) =>
        locks.some((lock) => defect.locks.includes(lock)) && mayJoin(findings[0], defect.findings[0]),
    );
    const other = entries[index];
    const result = other && (await resultOf(defect));
    if (other && result && result === (await resultOf(other)))
      entries[index] = { ...other, findings: [...other.findings, ...defect.findings] };
    else entries.push({ ...defect, repair: null });
  }
  return entries;
}

/** Findings that one fix or one repair removes are one entry. */
export async function listEntries(run: Run): Promise<Entry[]> {
  const { result, analyzer } = run;
  const defects = groupDefects(result.findings, result.locks);
  const kindOf = ({ findings }: Defect<ReportedFinding>) => findings[0].fix?.kind;
  // Where no planned entry has a fix, `--fix` has probably run already, and the unplanned entries have none either.
  const isFixed = defects.every((defect) => (kindOf(defect) ?? 'declined') === 'declined');
  const isByHand = (defect: Defect<ReportedFinding>): boolean => isFixed || kindOf(defect) === 'declined';
  const order = new Map(defects.map(({ findings }, index) => [findings[0], index]));
  const positionOf = ({ findings }: Entry): number => order.get(findings[0]) ?? 0;
  return [
    ...(await joinByFix(
      defects.filter((defect) => !isByHand(defect)),
      run,
    )),
    ...joinByRepair(defects.filter(isByHand)).map((defect) => ({
      ...defect,
      repair: analyzer.project.describeRepair(defect, analyzer.setup.language),
    })),
  ].sort((a, b) => positionOf(a) - positionOf(b));
}

/** For the formats that list every finding by itself: the repair of each one without a fix. */
export function mapRepairs({ result, analyzer }: Run): Map<ReportedFinding, Repair> {
  const declined = result.findings.filter(({ fix }) => fix?.kind === 'declined');
  return new Map(
    joinByRepair(groupDefects(declined, result.locks)).flatMap((defect) => {
      const repair = analyzer.project.describeRepair(defect, analyzer.setup.language);
      return repair ? defect.findings.map((finding) => [finding, repair] as const) : [];
    }),
  );
}
