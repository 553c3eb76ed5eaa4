/** Java fixes that change a single call. */
import type { Node as Syntax } from 'web-tree-sitter';
import { clientOf } from '../../../frontends/java/commands.ts';
import { argumentsOf, callAt, closest, field } from '../../../frontends/syntax.ts';
import { Obstacle, type Caveat, type PreviewDraft } from '../../draft/index.ts';
import type { Dialect } from '../dialect.ts';
import { appendItem, indentUnit, replace } from '../edits.ts';
import { discardingStatement, inSameFunction, methodName } from '../nodes.ts';
import {
  assertNoCleanUpAfter,
  BUSY_MESSAGE,
  releaseWhenHeld,
  removeLateExpire,
  throwWhenBusy,
  warnWhenLost,
  type ReplySyntax,
} from '../statements.ts';
import { libraryOf, typeOfExpression } from './types.ts';
import { createJavaWriter, type JavaWriter } from './writer.ts';

export function fixJavaCall(call: Syntax, dialect: Dialect): PreviewDraft | null {
  const writer = createJavaWriter(dialect);
  const receiver = field(call, 'object');
  const isRedisson = receiver !== null && typeOfExpression(receiver) === 'RLock';
  const syntax: ReplySyntax = {
    writeIf: (condition, statement) => [`if (${condition}) {`, indentUnit(dialect.text) + statement, '}'],
    failed: (reply) => testFailure(call, reply, isRedisson),
  };
  switch (dialect.finding.defect) {
    case 'blindDelete':
      return isRedisson ? replaceForceUnlock(call, dialect) : null;
    case 'releaseOfNothing':
      return isRedisson ? releaseWhenHeld(call, `${receiver.text}.isHeldByCurrentThread()`, syntax) : null;
    case 'uncheckedAcquire':
      return throwWhenBusy(call, `throw new IllegalStateException(${BUSY_MESSAGE});`, syntax);
    case 'uncheckedRelease':
      return warnWhenLost(call, writer, syntax);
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
  const isScript = library && /^(?:execute|eval|evalsha)$/.test(name);
  const hints = isScript ? `${library} ${typeOfExpression(script)} ${call.text}` : '';
  const isBoxed = type === 'Boolean' || (!!library && name === 'setIfAbsent');
  if (isBoxed || /<Boolean>|Boolean\.class|\.BOOLEAN/.test(hints)) return `!Boolean.TRUE.equals(${reply})`;
  if (/^jedis|<Long>|Long\.class|\.INTEGER/.test(hints)) return `!Long.valueOf(1).equals(${reply})`;
  if (library && library !== 'spring' && name === 'set') return `!"OK".equals(${reply})`;
  throw new Obstacle('otherCommand');
}

/** `unlock()` works only on the thread that acquired, so both calls must be in one method and outside any lambda. */
function replaceForceUnlock(call: Syntax, dialect: Dialect): PreviewDraft | null {
  const { root, lock } = dialect;
  const name = field(call, 'name');
  const acquire = lock.acquire && callAt(root, lock.acquire.call);
  const isOnSameThread = acquire && inSameFunction(acquire, call);
  if (name?.text !== 'forceUnlock' || !discardingStatement(call) || !isOnSameThread) return null;
  assertNoCleanUpAfter(call, closest(call, ['finally_clause']), dialect);
  return {
    title: 'releaseByToken',
    edits: [replace(name, 'unlock')],
    caveats: [{ change: 'stopsWhenLost' }],
  };
}

function addExpiry(call: Syntax, dialect: Dialect, writer: JavaWriter): PreviewDraft | null {
  const command = dialect.commandOf(call);
  const isPlain = command?.args.length === 1 && methodName(call) === 'setIfAbsent';
  if (!isPlain || libraryOf(command.client) !== 'spring') return null;
  // The overload with a TTL needs Spring Data Redis 2.1, and two commands are typical of older projects.
  const caveats: Caveat[] = [{ change: 'newerClient' }];
  if (!dialect.finding.related) {
    const edit = appendItem(call, `10, ${writer.imports.use('java.util.concurrent.TimeUnit')}.MINUTES`);
    return {
      title: 'setWithLimit',
      edits: writer.finish([edit]),
      caveats: [{ change: 'addsTtl' }, ...caveats],
    };
  }
  const { expire, edit } = removeLateExpire(call, dialect);
  const ttl = expire.args.map(({ text }) => text).join(', ');
  return { title: 'setWithExpiry', edits: [appendItem(call, ttl), edit], caveats };
}
