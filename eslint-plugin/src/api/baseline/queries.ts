/** What `check` asks of a project to apply, record and prune a baseline. */
import { listLockImporters } from '../../project/helpers/lock-importers.ts';
import { listLockReferences, type LockReference } from '../../project/helpers/lock-references.ts';
import type { HelperCall, Use } from '../../project/records/index.ts';
import { RULE_PREFIX } from '../../rules/prefix.ts';
import { RULE_DEFINITIONS } from '../../rules/index.ts';
import { resolveRule } from '../../rules/levels.ts';
import { getOrInsert } from '../../support/groups.ts';
import type { Session } from '../session.ts';
import { summarizeFile } from '../summarize.ts';
import type { BareFinding } from './candidates.ts';
import { listFormerPlaces, listUsedHelpers } from './configured.ts';
import { findDoubt, type Analysis, type Doubt } from './doubts.ts';
import type { Entry } from './format.ts';
import { listFormerReports, type FormerReport } from './former-reports.ts';
import { followRenames } from './renames.ts';
import { mayHaveBeenUnseen } from './unseen-calls.ts';
import type { Caller } from './callers.ts';

export class BaselineQueries {
  private readonly session: Session;
  private readonly followed = new WeakMap<readonly Entry[], readonly Entry[]>();

  constructor(session: Session) {
    this.session = session;
  }

  /**
   * The entries of a baseline, with the present names of their files. The first answer stays, so that a fix does not undo a rename.
   * @param from a file of the repository
   */
  followRenames(entries: readonly Entry[], from: string): readonly Entry[] {
    return getOrInsert(this.followed, entries, () =>
      this.session.runNow(undefined, {}, () => followRenames(this.session.model, entries, from)),
    );
  }

  listReferences(
    finding: Pick<BareFinding, 'messageId' | 'path' | 'range'>,
    among: ReadonlySet<string>,
  ): LockReference[] {
    return this.session.runNow(finding.path, {}, () =>
      listLockReferences(this.session.model, finding, among),
    );
  }

  listUsedHelpers(entries: readonly Entry[], users: ReadonlySet<string>): string[] {
    return this.session.runNow(undefined, {}, () => listUsedHelpers(this.session.model, entries, users));
  }

  listFormerPlaces(entries: readonly Entry[], findings: readonly BareFinding[]): Promise<string[]> {
    return this.session.runBeside(() => listFormerPlaces(this.session.model, entries, findings));
  }

  listFormerReports(path: string, rule: string): FormerReport[] {
    return this.session.runNow(path, {}, () => listFormerReports(this.session.model, path, rule));
  }

  listLockImporters(path: string): readonly string[] {
    return this.session.runNow(path, {}, () => listLockImporters(this.session.model, path));
  }

  /** Null if a complete analysis shows that an unused record is of no further use. */
  findDoubt(entry: Entry, record: Caller | Entry, undecided: readonly Use[]): Promise<Doubt | null> {
    const { session } = this;
    const summaryOf: Analysis['summaryOf'] = (path) => summarizeFile(session.requestFor(path));
    return session.runBeside(() => findDoubt({ model: session.model, summaryOf, undecided }, entry, record));
  }

  mayHaveBeenUnseen(lock: readonly HelperCall[], recorded: readonly Caller[]): boolean {
    return this.session.runNow(lock[0]?.path, {}, () =>
      mayHaveBeenUnseen(this.session.model, lock, recorded),
    );
  }

  /** False if the entry's rule is off, so that a run without its finding shows no repair. */
  isChecked({ file, rule }: Pick<Entry, 'file' | 'rule'>): boolean {
    const definition = RULE_DEFINITIONS.find(({ name }) => RULE_PREFIX + name === rule);
    return (
      !!definition &&
      (resolveRule(definition, this.session.requestFor(file).rules()).severity ?? 'off') !== 'off'
    );
  }
}
