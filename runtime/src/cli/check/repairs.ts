/** The entries of a report, each with its repair by hand if it has no automatic fix. */
import type { Defect, Repair } from 'eslint-plugin-lockproof/project';
import type { ReportedFinding } from './result.js';
import type { Run } from './run.js';

export interface Entry extends Defect<ReportedFinding> {
  readonly repair: Repair | null;
}

/** Findings that one repair removes are one entry. */
export function listEntries({ model, result, analyzer }: Run): Entry[] {
  const defects = model.groupDefects(result.findings, result.locks);
  const kindOf = ({ findings }: Defect<ReportedFinding>) => findings[0].fix?.kind;
  // Where no planned entry has a fix, `--fix` has probably run already, and the unplanned entries have none either.
  const isFixed = defects.every((defect) => (kindOf(defect) ?? 'declined') === 'declined');
  const isByHand = (defect: Defect<ReportedFinding>): boolean => isFixed || kindOf(defect) === 'declined';
  const order = new Map(defects.map(({ findings }, index) => [findings[0], index]));
  const positionOf = ({ findings }: Entry): number => order.get(findings[0]) ?? 0;
  return [
    ...defects.filter((defect) => !isByHand(defect)).map((defect) => ({ ...defect, repair: null })),
    ...model
      .joinByRepair(defects.filter(isByHand))
      .map((defect) => ({ ...defect, repair: model.describeRepair(defect, analyzer.setup.language) })),
  ].sort((a, b) => positionOf(a) - positionOf(b));
}

/** For the formats that list every finding by itself: the repair of each one without a fix. */
export function mapRepairs({ model, result, analyzer }: Run): Map<ReportedFinding, Repair> {
  const declined = result.findings.filter(({ fix }) => fix?.kind === 'declined');
  return new Map(
    model.joinByRepair(model.groupDefects(declined, result.locks)).flatMap((defect) => {
      const repair = model.describeRepair(defect, analyzer.setup.language);
      return repair ? defect.findings.map((finding) => [finding, repair] as const) : [];
    }),
  );
}
