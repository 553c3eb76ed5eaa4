/** The repairs of the code around a lock's commands: where the work stops, and where the release stands. */
import { alwaysExits, ancestorsInFunction, contains, isJump, isLoop } from 'lockproof-engine/syntax';
import { RUNTIME } from '../../workspace/manifests.ts';
import { findAwaitingStatement } from '../../project/description/uses/check-branches.ts';
import type { Finding } from '../../project/records/index.ts';
import { functionOf } from '../../semantic/syntax/ast.ts';
import { replyNode } from '../../semantic/redis/commands.ts';
import { isCondition, isDropped, testsOf } from '../../semantic/flow/reply-uses.ts';
import { nodesIn } from '../../semantic/sources.ts';
import { firstCommonStatement, statementOf } from '../../semantic/syntax/statements.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import { isScript } from '../../workspace/languages.ts';
import { EXAMPLES } from './examples.ts';
import { writeStop } from './guard.ts';
import { listReads } from './readers.ts';
import { checkReply, findCallback, testAwaited } from './replace-command.ts';
import { findChannel, findSite, inMilliseconds } from './sites.ts';
import { giveUp, sentences, writeDisableComment, type Change } from './step.ts';
import { block, copyOf, HOLE, homeOf, insert, isInScopeAt } from './syntax.ts';
import { STEPS } from './texts.ts';
import type { StepWriter } from './writer.ts';
import { listTriesAround } from '../../project/description/errors.ts';

const THROW_BUSY = "throw new Error('The lock is busy');";
const THROW_LOST = "throw new Error('The lock was lost');";
const WORK = `// ${HOLE}`;

/** Only a command's reply is known to be falsy after a failure. A helper may return an object. */
function isCommand({ written, path, range }: Finding): boolean {
  const { command } = written ?? {};
  return !!command?.name && !command.isScript && command.path === path && command.range[0] === range[0];
}

export function stopWhenRefused(writer: StepWriter): void {
  const [finding] = writer.subject.findings;
  const { path, counterpart, origin } = finding;
  const call = isScript(path) && isCommand(finding) ? writer.callAt(finding) : null;
  const statement = call && findAwaitingStatement(call);
  const test = statement && testAwaited(statement, copyOf(call), [THROW_BUSY]);
  if (origin) writer.say(STEPS.rethrow, [origin]);
  else if (test) writer.write(test, sentences(STEPS.testReply, STEPS.waitAndRead));
  else writer.say(sentences(STEPS.stopBeforeWork, STEPS.waitAndRead), [counterpart ?? finding]);
}

/** Inserts a `try` whose `finally` has the user's own release, with the test of its reply. */
function insertFinally(release: CallExpression, place: Node, offset = place.range[0]): Change {
  const statement = statementOf(release);
  const isTested =
    statement?.type === 'IfStatement' &&
    contains(statement.test, release) &&
    !nodesIn(statement).some(isJump);
  const quoted = isTested || statement?.type === 'ExpressionStatement' ? statement : replyNode(release);
  if (functionOf(place)?.async === false || !isInScopeAt(quoted, place, offset))
    giveUp('a release that cannot move');
  const cleanUp = copyOf(quoted) + (quoted === statement ? '' : ';');
  return insert(place, offset, `${block('try', [WORK])} ${block('finally', [cleanUp])}\n`);
}

/** Starts the block after the test of the acquire's reply, where only the holder is left. */
function guardWork(writer: StepWriter, acquire: CallExpression, release: CallExpression): void {
  const retries = ancestorsInFunction(acquire).findLast((node) => isLoop(node) && !contains(node, release));
  const test = testsOf(acquire).find(
    ({ node }) =>
      isCondition(node) && functionOf(node) === functionOf(acquire) && !(retries && contains(retries, node)),
  );
  if (retries && !test) {
    writer.say(STEPS.guardAfterRetries, [retries]);
    return;
  }
  const statement = statementOf(test?.node ?? acquire) ?? giveUp('no statement');
  // With the release in a branch of the acquire's test, that branch is the holder's.
  const branches = statement.type === 'IfStatement' ? [statement.consequent, statement.alternate] : [];
  const branch = branches.find((one) => one && contains(one, release));
  if (branch && branch.type !== 'BlockStatement') giveUp('no block');
  const [place, offset] = branch ? [branch, branch.range[0] + 1] : [statement, statement.range[1]];
  writer.write(insertFinally(release, place, offset), STEPS.guardWork);
}

export function releaseOnEveryExit(writer: StepWriter): void {
  const { findings } = writer.subject;
  const { acquire, release } = findings[0].written ?? {};
  if (isScript(findings[0].path)) guardWork(writer, writer.callAt(acquire), writer.callAt(release));
  else writer.say(STEPS.guardInWords, [acquire]);
  writer.add({ text: STEPS.removeReleases, places: [release], code: writeDisableComment(findings) });
}

export function releaseOnFailure(writer: StepWriter): void {
  const { findings } = writer.subject;
  for (const finding of findings)
    if (finding.messageId === 'throwsLocked') writer.say(STEPS.releaseInCatch, [finding.counterpart]);
    else writer.say(STEPS.releaseBeforeExit, [finding]);
  writer.add({ text: STEPS.unlessKept, places: findings, code: writeDisableComment(findings) });
}

export function releaseAfterCommit(writer: StepWriter): void {
  const [finding] = writer.subject.findings;
  const { counterpart, written, path } = finding;
  const statement = isScript(path) && counterpart ? statementOf(writer.nodeAt(counterpart)) : null;
  const release = statement && writer.callAt(written?.release);
  const isAcquiredBefore =
    !!written?.acquire && !!statement && written.acquire.range[1] <= statement.range[0];
  if (release && isAcquiredBefore && contains(statement, release) && isInScopeAt(release, statement))
    writer.write(insertFinally(release, statement), STEPS.wrapTransaction);
  else writer.say(STEPS.moveTransaction, [counterpart, finding]);
}

export function checkHoldFirst(writer: StepWriter): void {
  const { findings, style } = writer.subject;
  if (isScript(findings[0].path) && style.hasScripts) writer.example = EXAMPLES.renew;
}

export function stopOnLoss(writer: StepWriter): void {
  const { subject } = writer;
  const [finding] = subject.findings;
  const renewal = writer.callAt(finding);
  if (!findCallback(renewal) && !isDropped(renewal)) giveUp('a reply that is used');
  // The reply of a plain command does not tell whose key it has renewed. The repair of that command also stops the work.
  if (finding.written?.command?.name && !finding.written.command.isCompared)
    giveUp('a renewal that compares no token');
  const operands = renewal.arguments.slice(0, -1).map((one) => copyOf(one));
  const send = findCallback(renewal) ? `${copyOf(renewal.callee)}(${operands.join(', ')})` : copyOf(renewal);
  const check = (onFailure: string[]) => checkReply(writer, renewal, send, { name: 'renewed', onFailure });
  if (subject.lifetime === 'leadership') {
    const records = subject.locks.flatMap(({ written }) => written.filter(({ stored }) => stored));
    const acquires = records.map((record) => findSite(writer, record));
    writer.write(check(writeStop(acquires, renewal, subject)), sentences(STEPS.testRenewal, STEPS.stepDown));
    return;
  }
  const acquire = writer.callAt(finding.written?.acquire);
  // The work waits for such a renewal, so it needs no signal.
  if (functionOf(renewal) === functionOf(acquire) && findAwaitingStatement(renewal)) {
    const handlers = listTriesAround(renewal).flatMap(({ block: work, handler }) =>
      handler && !contains(work, acquire) && !alwaysExits(handler.body) ? handler : [],
    );
    writer.write(check([THROW_LOST]), STEPS.testRenewal);
    writer.say(STEPS.passLossThrough, handlers);
    return;
  }
  const [home, statement] = [homeOf(acquire), firstCommonStatement([acquire, renewal])];
  if (!home || !statement?.parent || !contains(home, statement)) giveUp('a renewal in another function');
  const name = writer.names.declare(statement.parent, 'lost', 'lockLost');
  const declaration = `const ${name} = new AbortController();\n`;
  writer.write(insert(statement, statement.range[0], declaration), STEPS.createSignal);
  writer.write(check([`${name}.abort();`]), STEPS.abortSignal);
  writer.add({ text: STEPS.testSignal, data: { call: `${name}.signal.throwIfAborted()` } });
}

export function renewDuringWork(writer: StepWriter): void {
  const { findings, locks } = writer.subject;
  const [{ written, counterpart }] = findings;
  const site = findSite(writer, locks[0]?.written.find(({ stored }) => stored) ?? giveUp('no acquire'));
  const { call, record } = site;
  const isOwn = written?.acquire?.path === record.path && written.acquire.range[0] === call.range[0];
  if (!isOwn || !record.name) giveUp('an acquire in a helper or a library');
  if (listReads(writer).some(({ uses }) => uses.length > 0)) giveUp('other code reads the value');
  const { client, key, ttl } = findChannel(writer, site);
  const fn = functionOf(call);
  if (!client || ttl.text === HOLE || !fn?.async) giveUp('no operand');
  const [withLock, lease] = [writer.import(call, 'withLock', RUNTIME), writer.names.declare(fn, 'lease')];
  const head = `await ${withLock}(${client}, ${key}, { ttlMs: ${inMilliseconds(ttl)} }, async (${lease}) =>`;
  const statement = statementOf(call) ?? giveUp('no statement');
  writer.write(insert(call, statement.range[0], `${block(head, [WORK])});\n`), STEPS.useWithLock);
  writer.say(STEPS.checkLease, [counterpart], { call: `${lease}.throwIfLost()` });
}
