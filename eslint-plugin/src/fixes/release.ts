/** Repairs of one release whose token is at hand: `releaseLease(client, key, token)`. */
import type { Act, Lock } from '../locks/index.js';
import { unwrap } from '../syntax/ast.js';
import { scriptNodeOf } from '../syntax/commands.js';
import type { Node, Range, SourceCode } from '../types.js';
import { THROWS } from './comparing.js';
import { comparisonWith } from './comparison.js';
import { guardedBy } from './guarded.js';
import { inStyle } from './place.js';
import { isString, isPure, removeUnreadConstants } from './pure.js';
import { dropsComment, type Edit, type Repair } from './repair.js';
import { clientSupport, runtimeFound, runtimeNames } from './runtime.js';
import { isDropped, visibleName } from './uses.js';

export interface ReleaseContext {
  sourceCode: SourceCode;
  filename: string;
  lock: Lock;
  release: Act;
}

interface Swap {
  /** What the new call takes the place of. */
  range: Range;
  /** The call with what belongs around it. */
  write: (call: string) => string;
  token: Node;
  /** Further edits that belong to the swap. */
  edits: Edit[];
  /** Nodes that are gone after the swap. */
  gone: Node[];
  safe: boolean;
}

/** Is the value surely a string, as the runtime wants it? */
const isStringToken = ({ sourceCode, lock }: ReleaseContext, token: Node): boolean =>
  lock.token.isUnique || isString(sourceCode, token);

/** `if ((await redis.get(key)) === token) await redis.del(key);` -> one compare-and-delete. */
export function repairComparedRelease(context: ReleaseContext, get: Act | null): Repair[] {
  const { sourceCode, release } = context;
  const compared = get && comparisonWith(sourceCode, get.call);
  if (!compared) return [];
  const { token } = compared;
  const guarded = guardedBy(sourceCode, compared, get.call, release.call);
  if (!guarded) return [];
  const { range, read } = guarded;
  return swapIn(context, {
    range,
    write: (call) => `await ${call};`,
    token,
    edits: read ? [{ range: read, text: '' }] : [],
    gone: [],
    safe: isStringToken(context, token) && !get.command?.queued,
  });
}

/** `await redis.eval(COMPARE_AND_DELETE, 1, key, token);` with the reply dropped. */
export function repairScriptRelease(context: ReleaseContext): Repair[] {
  const { command } = context.release;
  const token = command?.args[0];
  if (
    command?.op !== 'script' ||
    command.callback ||
    command.keys.length !== 1 ||
    command.args.length !== 1 ||
    !token ||
    !isDropped(command.call)
  ) {
    return [];
  }
  // A script that does more than GET and DEL has to stay.
  if (command.script?.text.match(/\.p?call\b/g)?.length !== 2) return [];
  const script = scriptNodeOf(command);
  if (script && isExplained(context.sourceCode, script)) return [];
  return swapIn(context, {
    range: withGap(context.sourceCode, command.call),
    write: (call) => call,
    token,
    edits: [],
    gone: script ? [script] : [],
    safe: isStringToken(context, token),
  });
}

/** A comment that speaks of the script would stay behind alone. */
function isExplained(sourceCode: SourceCode, script: Node): boolean {
  const [gone] = removeUnreadConstants(sourceCode, [script]);
  return !!gone && /(?:\*\/|\n[ \t]*\/\/.*)[ \t]*\r?\n$/.test(sourceCode.text.slice(0, gone.range[0]));
}

/** `redis.eval("return redis.call('del', KEYS[1])", 1, key)`: the token that the lock stored is compared. */
export function guardScriptRelease(context: ReleaseContext): Repair[] {
  const { sourceCode, lock, release } = context;
  const { command } = release;
  const stored = lock.acquire?.command?.value;
  if (!command || command.callback || command.queued || command.keys.length !== 1 || !isDropped(command.call))
    return [];
  const [given, another] = command.args;
  const name = stored && unwrap(stored);
  const seen = name?.type === 'Identifier' && visibleName(sourceCode, name, [command.call]) ? name : null;
  const token = another ? null : (given ?? seen);
  const script = scriptNodeOf(command);
  if (!token) return [];
  return swapIn(context, {
    range: command.call.range,
    write: (call) => call,
    token,
    edits: [],
    gone: script ? [script] : [],
    safe: false,
  });
}

/** A call of several lines, with the break before the `.catch(…)` that follows it. */
function withGap({ text }: SourceCode, { range: [start, end], loc }: Node): Range {
  const gap = loc.start.line < loc.end.line ? /^\s*(?=\.)/.exec(text.slice(end, end + 200)) : null;
  return [start, end + (gap?.[0].length ?? 0)];
}

/** The first one never rejects, the second one does when Redis does not answer. */
function swapIn(context: ReleaseContext, swap: Swap): Repair[] {
  const { sourceCode, filename, release } = context;
  const receiver = release.command?.receiver;
  if (
    !receiver ||
    release.isSentElsewhere ||
    !release.keyNode ||
    !isPure(receiver) ||
    !isPure(release.keyNode)
  )
    return [];
  const support = clientSupport(sourceCode, receiver, release.library);
  if (support === 'no') return [];
  const names = runtimeNames(sourceCode, filename, ['releaseLease'], release.call);
  if (!names) return [];
  const client = sourceCode.getText(receiver);
  const key = sourceCode.getText(release.keyNode);
  const token = sourceCode.getText(swap.token);
  const kept = removeUnreadConstants(sourceCode, swap.gone);
  return ['', THROWS].flatMap((options): Repair[] => {
    const call = `${names.local.releaseLease ?? ''}(${client}, ${key}, ${token}${options})`;
    const edits = [
      ...names.edits,
      ...kept,
      ...swap.edits,
      { range: swap.range, text: inStyle(sourceCode, swap.write(call)) },
    ];
    if (edits.some((edit) => dropsComment(sourceCode, edit.range))) return [];
    return [
      {
        edits,
        safe: swap.safe && support === 'seen',
        runtimeFound: runtimeFound(sourceCode, filename),
        title: 'releaseByToken',
      },
    ];
  });
}
