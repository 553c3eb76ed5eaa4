/** `if (await redis.setnx(key, token)) { await redis.expire(key, 30); … }` -> one SET with NX and the TTL. */
import type { Act } from '../locks/index.js';
import { calleeName, functionOf, parentOf, unwrap, wrapped } from '../syntax/ast.js';
import { clientOf } from '../syntax/clients.js';
import { replyNode } from '../syntax/commands.js';
import { variableOf } from '../syntax/values.js';
import type { Node, Range, SourceCode } from '../types.js';
import { inPlaceOf, isAwaited } from './compare.js';
import { lockOptions, SPELLINGS } from './dialect.js';
import { quoted } from './place.js';
import { isPure, wholeLines, withBlankLine } from './pure.js';
import { dropsComment, replaceNode, type Edit, type Repair } from './repair.js';
import { clientSupport } from './runtime.js';
import { callsFor } from './unseen.js';
import { isTest } from './uses.js';

export function setWithExpiry(sourceCode: SourceCode, acquire: Act, expiry: Act): Repair | null {
  if (!expiry.command || expiry.command.callback || expiry.isSentElsewhere) return null;
  // A helper sets the time of other keys, too.
  const isBeside = functionOf(expiry.call) === functionOf(acquire.call);
  const [sent, another] = isBeside ? [expiry] : callsFor(sourceCode, expiry, acquire);
  const ttl = sent?.command?.args[0];
  const statement = sent && parentOf(wrapped(replyNode(sent.call)));
  if (another || !ttl || !isPure(ttl) || statement?.type !== 'ExpressionStatement') return null;
  const declared = ttl.type === 'Identifier' ? variableOf(sourceCode, ttl)?.defs[0]?.name : null;
  if (declared && functionOf(declared) && declared.range[0] > acquire.call.range[0]) return null;
  const unit = calleeName(expiry.call)?.toLowerCase() === 'pexpire' ? 'PX' : 'EX';
  const set = inOneCommand(sourceCode, acquire, { unit, text: sourceCode.getText(ttl) });
  if (!set) return null;
  const edits: Edit[] = [...set.edits, { range: withoutEmptyFinally(sourceCode, statement), text: '' }];
  if (edits.some((edit) => dropsComment(sourceCode, edit.range))) return null;
  return { edits, safe: set.isSeen && isBeside, runtimeFound: true, title: 'setWithExpiry' };
}

/** The lines of a statement, and the `finally` that holds nothing else. */
function withoutEmptyFinally(sourceCode: SourceCode, statement: Node): Range {
  const block = parentOf(statement);
  const whole = block && parentOf(block);
  const isAlone = block?.type === 'BlockStatement' && block.body.length === 1;
  return isAlone && whole?.type === 'TryStatement' && whole.finalizer === block && whole.handler
    ? [whole.handler.range[1], block.range[1]]
    : withBlankLine(sourceCode, wholeLines(sourceCode, statement.range));
}

const LONGEST_WORK_SECONDS = 600;

/** A lock that nothing ends gets a time to live, which the user knows better. */
export function setWithLimit(sourceCode: SourceCode, acquire: Act): Repair | null {
  const set = inOneCommand(sourceCode, acquire, { unit: 'EX', text: String(LONGEST_WORK_SECONDS) });
  return set && { edits: set.edits, safe: false, runtimeFound: true, title: 'setWithLimit' };
}

interface Ttl {
  readonly unit: 'EX' | 'PX';
  readonly text: string;
}

function inOneCommand(
  sourceCode: SourceCode,
  { command, keyNode, library: found, isSentElsewhere }: Act,
  ttl: Ttl,
): { edits: Edit[]; isSeen: boolean } | null {
  if (!command || !keyNode || command.callback || isSentElsewhere) return null;
  const { call, receiver, value, options } = command;
  if (!receiver || !value || clientSupport(sourceCode, receiver, found) === 'no') return null;
  const library = clientOf(sourceCode, receiver) ?? found;
  const spelling = library ? SPELLINGS[library] : 'positional';
  if (!spelling || (command.op === 'set' && options.spelling !== spelling)) return null;
  const isSeen = library === 'ioredis' || library === 'node-redis';
  const written = lockOptions(sourceCode, spelling, ttl.unit, ttl.text);
  if (command.op === 'set') {
    const [, , only, another] = call.arguments;
    if (!options.nx || options.get || !only || another) return null;
    return { edits: [replaceNode(only, written)], isSeen };
  }
  const reply = wrapped(replyNode(call));
  if (command.op !== 'setnx' || !isAwaited(reply)) return null;
  const text = `${sourceCode.getText(receiver)}.set(${sourceCode.getText(keyNode)}, ${sourceCode.getText(value)}, ${written})`;
  const tests = inTests(sourceCode, reply, `(await ${text})`);
  // What reckons with the reply goes on to get a number.
  if (!tests) return { edits: [replaceNode(reply, inPlaceOf(reply, `(await ${text}) ? 1 : 0`))], isSeen };
  const isWritten = tests.some(({ range }) => range[0] <= call.range[0] && call.range[1] <= range[1]);
  return { edits: isWritten ? tests : [replaceNode(call, text), ...tests], isSeen };
}

/** The edits that make all tests of a reply fit the one of SET; null where something else reads it. */
function inTests(sourceCode: SourceCode, reply: Node, asking: string): Edit[] | null {
  const up = parentOf(reply);
  if (up?.type !== 'VariableDeclarator' || up.id.type !== 'Identifier')
    return inTest(sourceCode, reply, asking);
  const { name } = up.id;
  const uses = variableOf(sourceCode, up.id)?.references ?? [];
  if (uses.filter((use) => use.isWrite()).length > 1) return null;
  const tests = uses
    .filter((use) => use.isRead())
    .map(({ identifier }) => inTest(sourceCode, wrapped(identifier as Node), name));
  return tests.every((test) => test !== null) ? tests.flat() : null;
}

/** `=== 1` -> `=== 'OK'`, `=== 0` -> `!` */
function inTest(sourceCode: SourceCode, use: Node, operand: string): Edit[] | null {
  if (isTest(use)) return [];
  const up = parentOf(use);
  if (up?.type !== 'BinaryExpression' || !/^[!=]==?$/.test(up.operator)) return null;
  const other = unwrap((up.left as Node) === use ? up.right : up.left);
  if (other.type !== 'Literal') return null;
  if (other.value === 1 || other.value === true) return [replaceNode(other, quoted(sourceCode, 'OK'))];
  const isBusy = other.value === 0 || other.value === false;
  const not = up.operator.startsWith('=') ? '!' : '';
  return isBusy && isTest(wrapped(up)) ? [replaceNode(up, not + operand)] : null;
}
