/** Go fixes that change a single call. */
import type { Node as Syntax } from 'web-tree-sitter';
import { methodOf } from '../../../frontends/go/commands.ts';
import { resultsOf, type GoFile } from '../../../frontends/go/file.ts';
import { argumentsOf, closest, contains, field } from '../../../frontends/syntax.ts';
import { Obstacle, type PreviewDraft } from '../../draft/index.ts';
import { findOperandDefinitions, findReferences, freeName } from '../bindings.ts';
import { removeDeadVariables } from '../dead-code.ts';
import { obstacleAt, type Dialect } from '../dialect.ts';
import { replace, replaceStatement } from '../edits.ts';
import {
  discardingStatement,
  enclosingFunction,
  findFunctions,
  methodName,
  scopeOf,
  statementOf,
} from '../nodes.ts';
import { assertNoCleanUpAfter, removeLateExpire } from '../statements.ts';
import { identifyGoClient } from './client.ts';
import { findCallerWithDeadline } from './deadlines.ts';
import { logPackage } from './templates.ts';
import { contextOf, createGoWriter, type GoWriter } from './writer.ts';

export function fixGoCall(call: Syntax, dialect: Dialect, file: GoFile): PreviewDraft | null {
  const writer = createGoWriter(dialect, file);
  const finish = (draft: PreviewDraft | null): PreviewDraft | null =>
    draft && { ...draft, edits: writer.finish(removeDeadVariables(draft.edits, dialect)) };
  switch (dialect.finding.defect) {
    case 'cancellableRelease':
    case 'neverSent':
      return finish(detachContext(call, dialect, file, writer));
    case 'uncheckedRelease':
      return finish(logLoss(call, dialect, file, writer) ?? returnLoss(call, dialect, file, writer));
    case 'nonAtomicExpiry':
      return finish(mergeExpiry(call, dialect));
    case 'missingExpiry':
      throw new Obstacle('unknownDuration');
    case 'uncheckedAcquire':
      throw new Obstacle('whenBusy');
    default:
      return null;
  }
}

function detachContext(
  call: Syntax,
  dialect: Dialect,
  file: GoFile,
  { detach }: GoWriter,
): PreviewDraft | null {
  // A plain DEL would now be sent just after a timeout, when another request is most likely to hold the lock.
  const isBlind = dialect.lock.releases.some(({ compares, command }) => !compares && command?.op === 'del');
  if (isBlind) throw obstacleAt(dialect, 'blindRelease', call);
  const context = contextOf(call, file);
  const caller = context && findCallerWithDeadline(call, dialect, file);
  if (caller) throw new Obstacle('callersDeadline', caller);
  return context && { title: 'openContext', edits: [replace(context, detach(context))] };
}

function mergeExpiry(call: Syntax, dialect: Dialect): PreviewDraft | null {
  const zero = argumentsOf(call).at(-1);
  if (methodName(call) !== 'SetNX' || zero?.text !== '0') return null;
  const { expire, edit } = removeLateExpire(call, dialect);
  const [ttl] = expire.args;
  return ttl && methodName(expire.call) !== 'Do'
    ? { title: 'setWithExpiry', edits: [replace(zero, ttl.text), edit] }
    : null;
}

/** An expression that returns a script's reply as a number and an error; null unless a known client runs it. */
function countReply(call: Syntax, dialect: Dialect, file: GoFile, { imports }: GoWriter): string | null {
  const method = methodOf(call, file);
  if (!method || !/^(?:Eval|EvalSha|Run|Do)$/.test(method.name)) return null;
  const client = [method.on, ...method.args.slice(0, 1)]
    .map((each) => identifyGoClient(each, dialect, file))
    .find(Boolean);
  if (!client) return null;
  return client.library === 'redigo'
    ? `${imports.use(client.path, call)}.Int(${call.text})`
    : `${call.text}.Int()`;
}

/** The header of an `if` that binds `err` and is true when the release failed. */
function testRelease(call: Syntax, dialect: Dialect, file: GoFile, writer: GoWriter): string | null {
  const count = countReply(call, dialect, file, writer);
  if (count) return `n, err := ${count}; err != nil || n == 0`;
  const results = findFunctions(methodName(call), call)
    .filter((fn) => !contains(fn, call))
    .flatMap(resultsOf)
    .map(({ type }) => type)
    .join();
  const isImported = results === '' && dialect.lock.releases.every((each) => !each.isSentElsewhere);
  const library = isImported && /^(?:Unlock(?:Context)?|Release)$/.test(methodName(call)) && file.library;
  // Early versions of redsync return only a bool.
  if (results === 'bool,error' || (library === 'redsync' && dialect.text.includes('/redsync/v')))
    return `ok, err := ${call.text}; err != nil || !ok`;
  return results === 'error' || library === 'redislock' ? `err := ${call.text}; err != nil` : null;
}

function logLoss(call: Syntax, dialect: Dialect, file: GoFile, writer: GoWriter): PreviewDraft | null {
  const statement = discardingStatement(call);
  const test = statement && testRelease(call, dialect, file, writer);
  if (!statement || !test) return null;
  const lines = [
    `if ${test} {`,
    `\t${logPackage(writer.imports, call)}.Printf("lock lost or not released: %v", err)`,
    '}',
  ];
  if (statement.type !== 'defer_statement')
    return { title: 'reportLoss', edits: [replaceStatement(statement, lines)] };
  // `defer f(x)` evaluates x at once; a closure evaluates it when the function returns.
  const changesLater = findOperandDefinitions(call).some(({ startIndex }) => startIndex > call.startIndex);
  if (changesLater || closest(call, ['for_statement'])) throw obstacleAt(dialect, 'deferredOperand', call);
  const deferred = ['defer func() {', ...lines.map((line) => `\t${line}`), '}()'];
  return { title: 'reportLoss', edits: [replaceStatement(statement, deferred)] };
}

/** Where the script's error is handled, a lost lock becomes such an error. */
function returnLoss(call: Syntax, dialect: Dialect, file: GoFile, writer: GoWriter): PreviewDraft | null {
  const statement = statementOf(call);
  const count = countReply(call, dialect, file, writer);
  const header = field(statement, 'initializer');
  const shape = (header ?? statement).text.replace(call.text, '@');
  if (!count || !/^(?:(?:return|err :=) @\.Err\(\)|_, err := @(?:\.Result\(\))?)$/.test(shape)) return null;
  const isLater = ({ startIndex }: Syntax): boolean => startIndex >= statement.endIndex;
  // Moving `err` out of the `if` must not capture or redeclare another variable.
  if (header && (statement.type !== 'if_statement' || findReferences('err', scopeOf(call)).some(isLater)))
    return null;
  const fn = enclosingFunction(call);
  const errorTest = header ? statement : fn?.descendantsOfType('if_statement').find(isLater);
  if (errorTest && !shape.startsWith('return')) assertNoCleanUpAfter(errorTest, fn, dialect);
  const released = freeName(['released', 'deleted'], [scopeOf(call)]);
  const lines = [
    `${released}, err := ${count}`,
    `if err == nil && ${released} == 0 {`,
    `\terr = ${writer.imports.use('errors', call)}.New("the lock was lost before its release")`,
    '}',
    ...(header ? [statement.text.replace(header.text, '').replace(/^if\s*;/, 'if')] : []),
    ...(shape.startsWith('return') ? ['return err'] : []),
  ];
  return {
    title: 'reportLoss',
    edits: [replaceStatement(statement, lines)],
    caveats: [{ change: 'stopsWhenLost' }],
  };
}
