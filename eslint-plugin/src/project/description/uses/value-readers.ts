/**
 * Finds the readers of a lock by its value rather than its key. Code that compares a reply with the stored constant depends on
 * the lock unless its key is visibly another one, however that key is built.
 */
import { compareKeys } from 'lockproof-engine';
import { defineScan } from 'lockproof-engine/scans';
import { calleeName, wrapped } from '../../../semantic/syntax/ast.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { isEquality, otherOperand } from '../../../semantic/flow/reply-uses.ts';
import { constantTextOf, evaluateString, type CallStack } from '../../../semantic/strings/evaluate.ts';
import { traceValue } from '../../../semantic/flow/trace.ts';
import { commandAt, fileOf, nodesOfType, searchPrograms } from '../../../semantic/sources.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { listPatterns } from '../../key-search/spellings.ts';
import { defineFacts } from '../../../workspace/text-facts.ts';

interface ValueReader {
  readonly call: CallExpression;
  /** False if the call spells a key of its own, which fits only because the lock's key is unknown. */
  readonly isEvident: boolean;
}

/** The calls whose reply is compared with the constant `value`, and that may read `key`. */
export function findValueReaders(key: Node, stack: CallStack, value: Node): ValueReader[] {
  const text = constantTextOf(value);
  if (!text || !/\w/.test(text)) return [];
  const constants = [...evaluateString(value).map(({ node }) => node), ...findComparedLiterals(value, text)];
  const reads = traceValue(constants, () => false).flatMap(({ node }) => findComparedRead(node) ?? []);
  const own = reads.length > 0 ? listPatterns(key, stack) : [];
  return reads.flatMap((call) => {
    const patterns = call.arguments[0] ? listPatterns(call.arguments[0]) : [];
    const fitting = own.filter((one) =>
      patterns.some((pattern) => compareKeys({ pattern: one }, { pattern }).value !== 'different'),
    );
    const isEvident = fitting.some((one) => one !== '*') || patterns.includes('*');
    return fitting.length > 0 ? { call, isEvident } : [];
  });
}

const comparesText = defineFacts('compares', (text: string) => {
  const quoted = `['"\`]${RegExp.escape(text)}['"\`]`;
  // A member such as `process.env.DEBUG` is no reply, which spares parsing most files that compare with '1'.
  const comparison = new RegExp(
    `(?:\\)|(?<![.\\w$])[\\w$]+)\\s*[=!]==?\\s*${quoted}|${quoted}\\s*[=!]=|case ${quoted}`,
  );
  return (code: string): boolean =>
    ['"', "'", '`'].some((quote) => code.includes(quote + text + quote)) &&
    code.includes('await') &&
    comparison.test(code);
});

const findComparedLiterals = (from: Node, text: string): Node[] =>
  searchPrograms(from, text, Object.assign(comparesText(text), { words: 'await' })).flatMap(
    (program) => literalsIn(program).get(text) ?? [],
  );

/** A file's literals by value. The arguments of Redis commands are left out, because they reach no comparison. */
const literalsIn = defineScan('literals', (program: Node) => {
  const { commandOf } = fileOf(program).facts();
  const isSent = ({ parent }: Node): boolean => parent?.type === 'CallExpression' && commandOf.has(parent);
  return Map.groupBy(
    nodesOfType(program, 'Literal').filter((node) => !isSent(node)),
    ({ value }) => value,
  );
});

/** Heuristic for stores that cannot be identified. */
export const READS_STORE = /^(?:get|read|fetch|load|peek)(?:Async|Value|Key|Cache|String)?$/;

function findComparedRead(constant: Node): CallExpression | null {
  const { parent } = constant;
  const operand =
    parent?.type === 'SwitchCase'
      ? parent.parent.discriminant
      : isEquality(parent) && otherOperand(parent, constant);
  const call = operand && resolve(operand);
  if (!call || call.type !== 'CallExpression') return null;
  const isAwaited = replyNode(call) !== wrapped(call);
  const isRead = commandAt(call)?.op === 'get' || READS_STORE.test(calleeName(call) ?? '');
  return isAwaited && isRead ? call : null;
}
