/** What `check` asks of a project to apply, record and prune a baseline. */
import { listLockImporters } from '../../project/helpers/lock-importers.ts';
import { findReach, listLockReferences, type LockReference } from '../../project/helpers/lock-references.ts';
import type { Use } from '../../project/records/index.ts';
import { RULE_PREFIX } from '../../rules/prefix.ts';
import { RULE_DEFINITIONS } from '../../rules/index.ts';
import { resolveRule } from '../../rules/levels.ts';
import { getOrInsert } from '../../support/groups.ts';
import type { Session } from '../session.ts';
import { summarizeFile } from '../summarize.ts';
import type { BareFinding } from './candidates.ts';
import { listUsedHelpers } from './configured.ts';
import { findDoubt, type Analysis, type Doubt } from './doubts.ts';
import type { Entry } from './format.ts';
import { listRecordingCallers, standsForHelper } from './outdated.ts';
import { followRenames } from './renames.ts';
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

  listRecordingCallers(entries: readonly Entry[], findings: readonly BareFinding[]): Promise<string[]> {
    return this.session.runBeside(() => listRecordingCallers(this.session.model, entries, findings));
  }

  standsForHelper(entry: Entry, finding: BareFinding): boolean {
    return this.session.runNow(finding.path, {}, () => standsForHelper(this.session.model, entry, finding));
  }

  /** The files that a run over the whole project checks, and that may use the function around a finding. */
  listUsers({ path, within }: BareFinding): string[] {
    const { model } = this.session;
    const isChecked = (file: string): boolean =>
      model.files.isApplicationCode(file) &&
      !model.files.isGenerated(file) &&
      !model.workspace.configOf(file).excludes(file);
    return this.session.runNow(path, {}, () =>
      [...listLockImporters(model, path), ...findReach(model, path, within ?? '').files].filter(isChecked),
    );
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

  /** False if the entry's rule is off, so that a run without its finding shows no repair. */
  isChecked({ file, rule }: Pick<Entry, 'file' | 'rule'>): boolean {
    const definition = RULE_DEFINITIONS.find(({ name }) => RULE_PREFIX + name === rule);
    return (
      !!definition &&
      (resolveRule(definition, this.session.requestFor(file).rules()).severity ?? 'off') !== 'off'
    );
  }
}
