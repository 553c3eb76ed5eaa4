/** What `check` asks of a project to apply, record and prune a baseline. */
import { listLockReferences } from '../../project/helpers/lock-references.js';
import type { HelperReference } from '../../project/records/index.js';
import { RULE_PREFIX } from '../../rules/prefix.js';
import { RULE_DEFINITIONS } from '../../rules/index.js';
import { resolveRule } from '../../rules/presets.js';
import type { Session } from '../session.js';
import type { BareFinding } from './candidates.js';
import { listUsedHelpers } from './configured.js';
import type { Entry } from './format.js';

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

  /** False if the entry's rule is off, so that a run without its finding shows no repair. */
  isChecked({ file, rule }: Entry): boolean {
    const definition = RULE_DEFINITIONS.find(({ name }) => RULE_PREFIX + name === rule);
    return (
      !!definition &&
      (resolveRule(definition, this.session.requestFor(file).rules()).severity ?? 'off') !== 'off'
    );
  }
}
