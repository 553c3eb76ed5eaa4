/** What `check` asks of a project to apply, record and prune a baseline. */
import { listLockReferences } from '../../project/helpers/lock-references.js';
import type { HelperCall, HelperReference } from '../../project/records/index.js';
import { RULE_PREFIX } from '../../rules/prefix.js';
import { RULE_DEFINITIONS } from '../../rules/index.js';
import { resolveRule } from '../../rules/levels.js';
import type { Session } from '../session.js';
import type { BareFinding } from './candidates.js';
import { listFormerPlaces, listUsedHelpers } from './configured.js';
import type { Entry } from './format.js';
import { mayHaveBeenUnseen } from './unseen-calls.js';
import type { Caller } from './callers.js';

export class BaselineQueries {
  private readonly session: Session;

  constructor(session: Session) {
    this.session = session;
  }

  listReferences(
    finding: Pick<BareFinding, 'messageId' | 'path' | 'range'>,
    among: ReadonlySet<string>,
  ): HelperReference[] {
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
