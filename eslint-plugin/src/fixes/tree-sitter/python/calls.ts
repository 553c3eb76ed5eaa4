/** Python fixes that change a single call. */
import type { Node as Syntax } from 'web-tree-sitter';
import { valuesOf } from '../../../frontends/python/replies.ts';
import { argumentsOf, field } from '../../../frontends/syntax.ts';
import { Obstacle, type Caveat, type PreviewDraft } from '../../draft/index.ts';
import type { Edit } from '../../result.ts';
import type { Dialect } from '../dialect.ts';
import { appendItem, indentUnit, insertAt, replace } from '../edits.ts';
import { methodName, withAwait } from '../nodes.ts';
import {
  BUSY_MESSAGE,
  releaseWhenHeld,
  removeLateExpire,
  throwWhenBusy,
  warnWhenLost,
  type ReplySyntax,
} from '../statements.ts';
import { useDjangoRedisLock } from './django.ts';
import { awaitPrefix, createPythonWriter } from './writer.ts';

const TTL_LIMIT_SECONDS = 600;

export function fixPythonCall(call: Syntax, dialect: Dialect): PreviewDraft | null {
  const syntax: ReplySyntax = {
    writeIf: (condition, statement) => [`if ${condition}:`, indentUnit(dialect.text) + statement],
    failed: (reply) => `not ${reply}`,
  };
  switch (dialect.finding.defect) {
    case 'blindDelete':
    case 'fixedValue':
      return useDjangoRedisLock(dialect);
    case 'releaseOfNothing': {
      const lock = findLockFactory(call) && field(field(call, 'function') ?? call, 'object');
      return lock ? releaseWhenHeld(call, `${awaitPrefix(call)}${lock.text}.owned()`, syntax) : null;
    }
    case 'uncheckedAcquire':
      return throwWhenBusy(call, `raise RuntimeError(${BUSY_MESSAGE})`, syntax);
    case 'uncheckedRelease':
      // The `release()` of a library lock returns None on success.
      if (dialect.finding.keyState.acquire.library !== null) return null;
      return warnWhenLost(call, createPythonWriter(dialect), syntax);
    case 'missingExpiry':
    case 'nonAtomicExpiry':
      return addExpiry(call, dialect);
    default:
      return null;
  }
}

/** The `client.lock(…)` call behind `lock.acquire()`, or the call itself. */
function findLockFactory(call: Syntax): Syntax | null {
  const receiver = field(field(call, 'function') ?? call, 'object');
  const [factory, other] = methodName(call) === 'lock' || !receiver ? [call] : valuesOf(receiver);
  return factory && !other && methodName(factory) === 'lock' ? factory : null;
}

/** Throws if an argument may hold a TTL already, even if that is `None`. */
function appendTtl(call: Syntax, positional: number, options: string): Edit {
  const isUnrelated = ({ text }: Syntax): boolean => /^(?:nx|blocking\w*|sleep|thread_local)\s*=/.test(text);
  if (!argumentsOf(call).slice(positional).every(isUnrelated)) throw new Obstacle('unknownDuration');
  return appendItem(call, options);
}

function draftLimit(edits: Edit[], caveats: readonly Caveat[] = []): PreviewDraft {
  return { title: 'setWithLimit', edits, caveats: [...caveats, { change: 'addsTtl' }] };
}

function addExpiry(call: Syntax, dialect: Dialect): PreviewDraft | null {
  const factory = findLockFactory(call);
  if (factory) return draftLimit([appendTtl(factory, 1, `timeout=${TTL_LIMIT_SECONDS}`)]);
  const command = dialect.commandOf(call);
  if (command?.name !== 'set') return null;
  const caveats = dialect.checkClient(command);
  if (!dialect.finding.related) return draftLimit(setWithOption(call, `ex=${TTL_LIMIT_SECONDS}`), caveats);
  const { expire, edit } = removeLateExpire(call, dialect);
  const option = `${methodName(expire.call) === 'pexpire' ? 'px' : 'ex'}=${expire.args[0]?.text ?? ''}`;
  return { title: 'setWithExpiry', edits: [...setWithOption(call, option), edit], caveats };
}

function setWithOption(call: Syntax, option: string): Edit[] {
  const method = field(field(call, 'function') ?? call, 'attribute');
  if (method?.text !== 'setnx') return [appendTtl(call, 2, option)];
  const edits = [replace(method, 'set'), appendTtl(call, 2, `nx=True, ${option}`)];
  // When the key is held, `setnx` returns False and `set` returns None.
  const reply = withAwait(call);
  const isCondition = /^(?:not_operator|elif_clause|(?:if|while|expression)_statement)$/.test(
    reply.parent?.type ?? '',
  );
  return isCondition ? edits : [insertAt(reply.startIndex, 'bool('), ...edits, insertAt(reply.endIndex, ')')];
}
