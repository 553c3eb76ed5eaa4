/** Java fixes that change a single call. */
import type { Node as Syntax } from 'web-tree-sitter';
import { clientOf } from '../../../frontends/java/commands.js';
import { argumentsOf, callAt, closest, field } from '../../../frontends/syntax.js';
import { Obstacle, type Caveat, type Draft } from '../../plan/draft.js';
import type { Dialect, Source } from '../dialect.js';
import { appendItem, indentUnit, replace } from '../edits.js';
import { discardingStatement, inSameFunction, methodName } from '../nodes.js';
import {
  assertNoCleanUpAfter,
  insertReplyTest,
  releaseWhenHeld,
  removeLateExpire,
  throwWhenBusy,
  type WriteIf,
} from '../statements.js';
import { libraryOf, typeOfExpression } from './types.js';
import { createJavaWriter, type JavaWriter } from './writer.js';

export function fixJavaCall(call: Syntax, dialect: Dialect): Draft | null {
  const { source } = dialect;
  const writer = createJavaWriter(source);
  const writeIf: WriteIf = (condition, statement) => [
    `if (${condition}) {`,
    indentUnit(source.text) + statement,
    '}',
  ];
  const receiver = field(call, 'object');
  const isRedisson = receiver !== null && typeOfExpression(receiver) === 'RLock';
  const failed = (reply: string): string => testFailure(call, reply, isRedisson);
  switch (source.finding.defect) {
    case 'blindDelete':
      return isRedisson ? replaceForceUnlock(call, source) : null;
    case 'releaseOfNothing':
      return isRedisson ? releaseWhenHeld(call, `${receiver.text}.isHeldByCurrentThread()`, writeIf) : null;
    case 'uncheckedAcquire':
      return throwWhenBusy(
        call,
        'throw new IllegalStateException("The lock is held by another request");',
        failed,
        writeIf,
      );
    case 'uncheckedRelease': {
      const warning = writer.warn('"The lock was lost before its release"');
      return {
        title: 'reportLoss',
        edits: writer.finish([insertReplyTest(call, (reply) => writeIf(failed(reply), warning))]),
      };
    }
    case 'missingExpiry':
    case 'nonAtomicExpiry':
      return addExpiry(call, dialect, writer);
    default:
      return null;
  }
}

/** Throws unless the type of the reply is known. */
function testFailure(call: Syntax, reply: string, isRedisson: boolean): string {
  const name = methodName(call);
  const type = typeOfExpression(call);
  if (type === 'boolean' || (isRedisson && name === 'tryLock')) return `!${reply}`;
  const receiver = field(call, 'object');
  const library = receiver && libraryOf(clientOf(receiver).client);
  const [script = call] = argumentsOf(call);
  const hints =
    library && /^(?:execute|eval|evalsha)$/.test(name)
      ? `${library} ${typeOfExpression(script)} ${call.text}`
      : '';
  if (
    type === 'Boolean' ||
    (library && name === 'setIfAbsent') ||
    /<Boolean>|Boolean\.class|\.BOOLEAN/.test(hints)
  )
    return `!Boolean.TRUE.equals(${reply})`;
  if (/^jedis|<Long>|Long\.class|\.INTEGER/.test(hints)) return `!Long.valueOf(1).equals(${reply})`;
  if (library && library !== 'spring' && name === 'set') return `!"OK".equals(${reply})`;
  throw new Obstacle('otherCommand');
}

/** `unlock()` works only on the thread that acquired, so both calls must be in one method and outside any lambda. */
function replaceForceUnlock(call: Syntax, source: Source): Draft | null {
  const { root, lock } = source;
  const name = field(call, 'name');
  const acquire = lock.acquire && callAt(root, lock.acquire.call);
  if (
    name?.text !== 'forceUnlock' ||
    !discardingStatement(call) ||
    !acquire ||
    !inSameFunction(acquire, call)
  )
    return null;
  assertNoCleanUpAfter(call, closest(call, ['finally_clause']), source);
  return {
    title: 'releaseByToken',
    edits: [replace(name, 'unlock')],
    caveats: [{ change: 'stopsWhenLost' }],
  };
}

function addExpiry(call: Syntax, dialect: Dialect, writer: JavaWriter): Draft | null {
  const command = dialect.commandOf(call);
  const list = field(call, 'arguments');
  if (
    !list ||
    command?.args.length !== 1 ||
    methodName(call) !== 'setIfAbsent' ||
    libraryOf(command.client) !== 'spring'
  )
    return null;
  // The overload with a TTL needs Spring Data Redis 2.1, and two commands are typical of older projects.
  const caveats: Caveat[] = [{ change: 'newerClient' }];
  if (!dialect.source.finding.related) {
    const edit = appendItem(list, `10, ${writer.imports.use('java.util.concurrent.TimeUnit')}.MINUTES`);
    return {
      title: 'setWithLimit',
      edits: writer.finish([edit]),
      caveats: [{ change: 'addsTtl' }, ...caveats],
    };
  }
  const { expire, edit } = removeLateExpire(call, dialect);
  return {
    title: 'setWithExpiry',
    edits: [appendItem(list, expire.args.map(({ text }) => text).join(', ')), edit],
    caveats,
  };
}
