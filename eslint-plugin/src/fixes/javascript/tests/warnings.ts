/** A stub that returns nothing looks like a failed release, so a new warning runs in its test, where the logger may be a double too. */
import { isNamedAsLog } from '../../../semantic/effects/logging.ts';
import { fileOf } from '../../../semantic/sources.ts';
import type { CallExpression } from '../../../support/types.ts';
import { caveatAt, type Caveat } from '../../draft/index.ts';
import { examineSuites } from './candidates.ts';
import { mayRun } from '../../../project/description/tests/runs.ts';
import {
  constantReplyOf,
  listSpies,
  listStubUses,
  membersNamed,
  siblingOf,
  stubNamesOf,
} from '../../../project/description/tests/stubs.ts';
import type { Suite } from '../../../project/description/tests/suite.ts';

const OTHER_LEVELS = ['debug', 'error', 'info', 'log'];

export function findWarningDoubts(release: CallExpression): Caveat[] {
  const hasLogger = fileOf(release).facts().calls.some(isNamedAsLog);
  return examineSuites({ stubbed: [], asserted: [release], targets: [release] }, (suite) => {
    const loggers = OTHER_LEVELS.flatMap((level) => membersNamed(suite, level));
    const incomplete = loggers.find(
      (member) => constantReplyOf(member.value ?? member) === undefined && !siblingOf(member, 'warn'),
    );
    // One more warning does not disturb an assertion that a certain one was logged.
    const counts = listStubUses(suite, 'warn').filter(({ members }) =>
      members.some((member) => /^not|Times$|Once|Last|Count$|^calls$/.test(member)),
    );
    const node = [...(hasLogger && incomplete ? [incomplete] : []), ...counts.map((use) => use.node)].find(
      (each) => mayFail(suite, release) && mayRun(suite, release, each),
    );
    return node ? [caveatAt('testSeesWarning', node)] : [];
  });
}

const mayFail = (suite: Suite, release: CallExpression): boolean =>
  stubNamesOf(release).some(
    (name) =>
      listSpies(suite, name).length > 0 ||
      listStubUses(suite, name).some(({ isAssertion }) => !isAssertion) ||
      membersNamed(suite, name).some((node) => !constantReplyOf(node.value ?? node)),
  );
