/** The repairs of the code around a lock's commands: where the work stops, and where the release stands. */
import { contains, isJump } from 'lockproof-engine/syntax';
import type { Finding, Location } from '../../project/records.js';
import { functionOf } from '../../semantic/ast.js';
import { replyNode } from '../../semantic/commands.js';
import { isCondition, isDropped, testsOf } from '../../semantic/reply-uses.js';
import { nodesIn } from '../../semantic/sources.js';
import { firstCommonStatement, statementOf } from '../../semantic/statements.js';
import type { CallExpression, Node } from '../../support/types.js';
import { isScript } from '../../workspace/languages.js';
import { RUNTIME } from '../manifest.js';
import { THROW_BUSY } from './acquire.js';
import { describeStop, writeStop } from './guard.js';
import { checkReply, findCallback, writeIf } from './replace-command.js';
import { findChannel, findSite, inMilliseconds, quoteTtl } from './sites.js';
import { giveUp, sentences, writeDisableComment, type Subject } from './step.js';
import {
  awaitingStatement,
  block,
  copyOf,
  HOLE,
  homeOf,
  insert,
  isInScopeAt,
  replaceStatement,
} from './syntax.js';
import { FLOW_STEPS as STEPS } from './texts.js';
import type { StepWriter } from './writer.js';

const WORK = `// ${HOLE}`;

function callAt(writer: StepWriter, place: Location | null | undefined): CallExpression {
  const node = place && writer.nodeAt(place);
  return node?.type === 'CallExpression' ? node : giveUp('no call');
}

/** Only a command's reply is known to be falsy after a failure. A helper may return an object. */
function isCommand({ written, path, range }: Finding): boolean {
  const { command } = written ?? {};
  return !!command?.name && command.path === path && command.range[0] === range[0];
}

export function stopWhenRefused(writer: StepWriter, { findings: [finding] }: Subject): void {
  const { path, written, counterpart, origin } = finding;
  const call =
    isScript(path) && isCommand(finding) && !written?.command?.isScript ? callAt(writer, finding) : null;
  const statement = call && awaitingStatement(call);
  if (origin) writer.say({ text: STEPS.rethrow, places: [origin] });
  else if (statement)
    writer.write(replaceStatement(statement, [writeIf(`!(await ${copyOf(call)})`, [THROW_BUSY])]), [
      STEPS.testReply,
      STEPS.waitAndRead,
    ]);
  else
    writer.say({
      text: sentences(STEPS.stopBeforeWork, STEPS.waitAndRead),
      places: [counterpart ?? finding],
    });
}

/** A `try` whose `finally` has the user's own release, with the test of its reply. */
function writeFinally(release: CallExpression, place: Node, offset: number): string {
  const statement = statementOf(release);
  const isTested =
    statement?.type === 'IfStatement' &&
    contains(statement.test, release) &&
    !nodesIn(statement).some((node) => isJump(node));
  const quoted = isTested || statement?.type === 'ExpressionStatement' ? statement : replyNode(release);
  if (functionOf(place)?.async === false || !isInScopeAt(quoted, place, offset))
    giveUp('a release that cannot move');
  return `${block('try', [WORK])} ${block('finally', [copyOf(quoted) + (quoted === statement ? '' : ';')])}\n`;
}

export function releaseOnEveryExit(writer: StepWriter, subject: Subject): void {
  const { findings } = subject;
  const { acquire, release } = findings[0].written ?? {};
  if (isScript(findings[0].path)) {
    const acquired = callAt(writer, acquire);
    // The block starts after the test of the reply, where only the holder is left.
    const test = testsOf(acquired).find(
      ({ node }) => isCondition(node) && functionOf(node) === functionOf(acquired),
    );
    const statement = statementOf(test?.node ?? acquired) ?? giveUp('no statement');
    const call = callAt(writer, release);
    // With the release in a branch of the acquire's test, that branch is the holder's.
    const branch =
      statement.type === 'IfStatement' && contains(statement.consequent, call) ? statement.consequent : null;
    if (branch && branch.type !== 'BlockStatement') giveUp('no block');
    const [place, offset] = branch ? [branch, branch.range[0] + 1] : [statement, statement.range[1]];
    writer.write(insert(place, offset, writeFinally(call, place, offset)), [STEPS.guardWork]);
  } else writer.say({ text: STEPS.guardInWords, places: [acquire] });
  writer.say({ text: STEPS.removeReleases, places: [release], code: writeDisableComment(subject) });
}

export function releaseAfterCommit(writer: StepWriter, { findings: [finding] }: Subject): void {
  const { counterpart, written, path } = finding;
  const statement = isScript(path) && counterpart ? statementOf(writer.nodeAt(counterpart)) : null;
  const release = statement && callAt(writer, written?.release);
  const isAcquiredBefore =
    !!written?.acquire && !!statement && written.acquire.range[1] <= statement.range[0];
  if (release && isAcquiredBefore && contains(statement, release) && isInScopeAt(release, statement))
    writer.write(
      insert(statement, statement.range[0], writeFinally(release, statement, statement.range[0])),
      [STEPS.wrapTransaction],
    );
  else writer.say({ text: STEPS.moveTransaction, places: [counterpart, finding] });
}

export function stopOnLoss(writer: StepWriter, subject: Subject): void {
  const [finding] = subject.findings;
  const renewal = callAt(writer, finding);
  const acquires = subject.locks.flatMap(({ written }) => written.filter(({ stored }) => stored));
  const check = (onFailure: string[]) => {
    if (!findCallback(renewal) && !isDropped(renewal)) giveUp('a reply that is used');
    return checkReply(writer, renewal, findCallback(renewal) ? withoutCallback(renewal) : copyOf(renewal), {
      name: 'renewed',
      onFailure,
    });
  };
  if (subject.lifetime === 'leadership') {
    const onFailure = writeStop(
      acquires.map((record) => findSite(writer, record).own),
      renewal,
      subject,
    );
    writer.write(check(onFailure), [STEPS.testRenewal, describeStop(subject)]);
    return;
  }
  const acquire = callAt(writer, finding.written?.acquire);
  const [home, statement] = [homeOf(acquire), firstCommonStatement([acquire, renewal])];
  if (!home || !statement?.parent || !contains(home, statement)) giveUp('a renewal in another function');
  const name = writer.declare(statement.parent, 'lost', 'lockLost');
  writer.write(insert(statement, statement.range[0], `const ${name} = new AbortController();\n`), [
    STEPS.createSignal,
  ]);
  writer.write(check([`${name}.abort();`]), [STEPS.abortSignal]);
  writer.say({ text: STEPS.testSignal, data: { call: `${name}.signal.throwIfAborted()` } });
}

const withoutCallback = ({ callee, arguments: args }: CallExpression): string =>
  `${copyOf(callee)}(${args.slice(0, -1).map(copyOf).join(', ')})`;

export function renewDuringWork(
  writer: StepWriter,
  { findings: [finding], locks: [lock], style }: Subject,
): void {
  const site = findSite(writer, lock?.written.find(({ stored }) => stored) ?? giveUp('no acquire'));
  const { call, key, record } = site;
  const isOwn =
    finding.written?.acquire?.path === record.path && finding.written.acquire.range[0] === call.range[0];
  if (!isOwn || !key || !record.name) giveUp('an acquire in a helper or a library');
  const [{ client }, ttl] = [findChannel(site, style), quoteTtl(site, style)];
  if (!client || ttl.text === HOLE || !functionOf(call)?.async) giveUp('no operand');
  const [withLock, lease] = [
    writer.import(call, 'withLock', RUNTIME),
    writer.declare(functionOf(call) ?? call, 'lease'),
  ];
  const head = `await ${withLock}(${client}, ${copyOf(key)}, { ttlMs: ${inMilliseconds(ttl)} }, async (${lease}) =>`;
  const statement = statementOf(call) ?? giveUp('no statement');
  writer.write(insert(call, statement.range[0], `${block(head, [WORK])});\n`), [STEPS.useWithLock]);
  writer.say({
    text: STEPS.checkLease,
    data: { call: `${lease}.throwIfLost()` },
    places: [finding.counterpart],
  });
}
