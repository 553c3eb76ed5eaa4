/** Rules out files that use Redis but plainly contain no lock. */
import { identifiersIn, usesParameter } from '../../interpreter/facts.ts';
import { canonicalName, isRawMethod, namesCommand } from '../../knowledge/command-aliases.ts';
import type { CommandSpec } from '../../knowledge/commands.ts';
import { isAcquireName, isReleaseName, isWrapperAcquireName } from '../../knowledge/vocabulary.ts';
import {
  ancestorsOf,
  calledName,
  functionAround,
  functionName,
  isFunction,
  isInFinally,
  outermostFunction,
  parameterNames,
  propertyName,
  receiverName,
  someNode,
  type Node,
  type Program,
  type TSESTree,
} from '../../syntax.ts';
import type { ProjectView } from '../host.ts';
import { linkFile } from './imported-helpers.ts';
import type { Prescan } from './index.ts';
import { suggestsLock } from './named-keys.ts';
import {
  firstWord,
  isBareRelease,
  LIBRARY_ACQUIRES,
  LIBRARY_RELEASES,
  mentionsNx,
  specOfMethod,
} from './roles.ts';

/** True if every method only forwards a Redis command. Such adapters are analysed through their callers. */
const isAdapter = ({ acquireCalls, releaseCalls, scripts }: Prescan): boolean =>
  scripts.size === 0 && acquireCalls.length > 0 && [...acquireCalls, ...releaseCalls].every(isForwarded);

function isForwarded(call: Node): boolean {
  if (call.type !== 'CallExpression') return false;
  const name = calledName(call);
  const word = firstWord(call);
  const isNamed = word !== null && namesCommand(word, name);
  const sent = canonicalName(isNamed ? word : name);
  const ownName = enclosingName(call);
  if ((isRawMethod(name) && !isNamed) || sent.startsWith('eval'))
    return /command|eval|exec|script/i.test(ownName) && (isRawMethod(name) || passesOwnParameter(call));
  const isLocking = LIBRARY_ACQUIRES.has(name) || LIBRARY_RELEASES.has(name) || isWrapperAcquireName(name);
  const isSetNx = sent === 'set' && canonicalName(ownName) === 'setnx' && call.arguments.some(mentionsNx);
  return isBareRelease(name, call) || isSetNx || (!isLocking && canonicalName(ownName) === sent);
}

/** An adapter gets its script from its caller. The `execute` of a use case sends one of its own. */
const passesOwnParameter = ({ arguments: [script] }: TSESTree.CallExpression): boolean =>
  !script || usesParameter(script);

const enclosingName = (call: Node): string =>
  ancestorsOf(call).filter(isFunction).map(functionName).find(Boolean) ?? '';

/** True if the file only writes and deletes keys, never testing one, cleaning one up or mentioning a lock. */
const isPlainStore = ({ acquireCalls, releaseCalls, keyedCalls, scripts }: Prescan): boolean =>
  scripts.size + keyedCalls.length === 0 &&
  acquireCalls.length > 0 &&
  acquireCalls.every(isPlainWrite) &&
  !releaseCalls.some(isInFinally) &&
  releaseCalls.every((call) =>
    sends(call, ({ kind, condition }) => (kind === 'delete' || kind === 'expire') && !condition),
  );

const isPlainWrite = (call: Node): boolean =>
  sends(call, ({ kind, reply }) => kind === 'write' && reply === 'status') &&
  call.parent?.parent?.type === 'ExpressionStatement';

/** True if a call sends a matching command from a function that reads no key and has no lock word. */
function sends(call: Node, matches: (spec: CommandSpec) => boolean): boolean {
  const fn = outermostFunction(call);
  const spec = call.type === 'CallExpression' && specOfMethod(calledName(call));
  if (!fn || !spec || !matches(spec)) return false;
  return !isAcquireName(functionName(fn)) && !isReleaseName(functionName(fn)) && !someNode(fn, mayTestLock);
}

function mayTestLock(node: Node): boolean {
  const word = node.type === 'TemplateElement' ? node.value.raw : (propertyName(node) ?? '');
  return /^(?:nx|get|exists|has)$/i.test(word) || suggestsLock(word);
}

/** True if the file only adds the words of commands to lists that it is given, and sends none. Its callers are analysed instead. */
const isCommandBuilder = (
  { acquireCalls, releaseCalls, keyedCalls, scripts }: Prescan,
  program: Program,
): boolean =>
  scripts.size + keyedCalls.length === 0 &&
  [...acquireCalls, ...releaseCalls].every(pushesToParameter) &&
  ![...identifiersIn(program)].some(isRawMethod);

const pushesToParameter = (call: Node): boolean =>
  calledName(call) === 'push' && parameterNames(functionAround(call) ?? call).includes(receiverName(call));

/** True if the syntax alone shows that the file has no lock of its own. */
export function isLockFree(program: Program, host: ProjectView): boolean {
  const scan = linkFile({ path: host.path, program }, host);
  if (scan.mayHaveDeclaredLock) return false;
  if (!scan.mayHaveOwnLock || (scan.lockFunctions.size === 0 && !scan.locksAtTopLevel)) return true;
  return isAdapter(scan) || isPlainStore(scan) || isCommandBuilder(scan, program);
}
