/** Tells a backend that keeps its keys in the process from a Redis client, although the two have the same methods. */
import { tracked } from 'lockproof-engine/caches';
import { commandSpec } from 'lockproof-engine/commands';
import { isFunction, isOfType } from 'lockproof-engine/syntax';
import type { CallExpression, Node } from '../../support/types.ts';
import { qualifiedNameOf, resultOfBuiltIn } from '../effects/built-ins.ts';
import { isLogCall, isNamedAsLog } from '../effects/logging.ts';
import { DISPATCH, IMPLEMENTERS, RECEIVERS, type Reach } from '../reach.ts';
import { recursive } from '../recursive.ts';
import { select, valuesOf, type Definition } from '../resolution/definitions.ts';
import { fileOf, nodesIn, textOf, trySearch } from '../sources.ts';
import { calledOn, calleeName, classOf } from '../syntax/ast.ts';
import { isCollection } from './clients.ts';
import { commandName } from './commands.ts';
import type { FileFacts } from './file.ts';

/** True if the receiver is an object or a class of the project, and neither it nor a subclass lets the method leave the process. */
export function isMemoryStore(receiver: Node, method: string): boolean {
  const runsInMemory = (reach: Reach): boolean => {
    const objects = valuesOf(receiver, reach);
    return objects.every(isOwnObject) && changeOnlyMemory(select(objects, method, reach));
  };
  // The search for subclasses reads more files, so it comes second.
  if (runsInMemory(RECEIVERS)) return runsInMemory(IMPLEMENTERS);
  return isInjectedBesideClient(receiver) && !!trySearch(() => runsInMemory(DISPATCH));
}

export function isCommandOnMemoryStore(call: CallExpression): boolean {
  const [receiver, name] = [calledOn(call), calleeName(call) ?? ''];
  return !!receiver && !!commandSpec(commandName(name)) && isMemoryStore(receiver, name);
}

/** True for an object of unknown origin in a file that acquires through another one. Only that justifies a search for what callers pass. */
function isInjectedBesideClient(receiver: Node): boolean {
  const clients = listAcquiringClients(fileOf(receiver).facts());
  return (
    clients.size > 0 &&
    !clients.has(textOf(receiver)) &&
    valuesOf(receiver, RECEIVERS).every(({ kind }) => kind === 'unknown' || kind === 'shape')
  );
}

const listAcquiringClients = tracked(
  ({ commands }: FileFacts) =>
    new Set(commands.flatMap(({ options, receiver }) => (options.nx && receiver ? textOf(receiver) : []))),
);

const isOwnObject = ({ kind }: Definition): boolean =>
  kind === 'instance' || kind === 'constructed' || kind === 'value';

const changeOnlyMemory = (methods: readonly Definition[]): boolean =>
  methods.length > 0 && methods.every(({ node }) => !!node && accessOf(node) === 'memory');

/** A method that touches nothing is `none`. It may be a placeholder that other code replaces. */
type Access = 'memory' | 'none' | 'other';

const accessOf: (fn: Node) => Access = recursive<Node, Access>((fn) => {
  if (!isFunction(fn)) return 'other';
  // Resolving a logger may search the whole project, which is needless once another call leaves the process.
  const { logs = [], rest = [] } = Object.groupBy(nodesIn(fn.body), (node) =>
    node.type === 'CallExpression' && isNamedAsLog(node) ? 'logs' : 'rest',
  );
  let strongest: Access = 'none';
  for (const access of [...rest, ...logs].values().flatMap(listAccesses)) {
    if (access === 'other') return access;
    if (access === 'memory') strongest = access;
  }
  return strongest;
}, 'none');

function listAccesses(node: Node): Access[] {
  if (node.type === 'UnaryExpression') return node.operator === 'delete' ? ['memory'] : [];
  if (node.type === 'AssignmentExpression') return node.left.type === 'MemberExpression' ? ['memory'] : [];
  if (node.type !== 'CallExpression') return [];
  const receiver = calledOn(node);
  if (receiver && isCollection(receiver, RECEIVERS)) return ['memory'];
  if (calleeName(node) === 'clearTimeout' || resultOfBuiltIn(node) !== null || isLogCall(node)) return [];
  const targets = valuesOf(node.callee, RECEIVERS);
  if (!targets.some(({ node: fn }) => !!fn && isFunction(fn))) return [accessOfUnreadCall(node)];
  return targets.map(({ node: fn }) => (fn ? accessOf(fn) : 'other'));
}

/** Methods of lists and strings. `push` is not among them, because it may queue a command. */
const COMPUTES =
  /^(?:at|concat|flat|includes|indexOf|lastIndexOf|slice|split|replace(?:All)?|(?:starts|ends)With)$/;
const ITERATES = /^(?:every|filter|find(?:Last)?(?:Index)?|flatMap|forEach|map|some)$/;
const REMOVES = /^(?:pop|shift|splice)$/;
const COMPUTING_GLOBALS =
  /^(?:Promise\.(?:resolve|all)|Array\.isArray|Object\.(?:keys|values|entries|hasOwn)|JSON\.parse)$/;

function accessOfUnreadCall(call: CallExpression): Access {
  const receiver = calledOn(call);
  if (!receiver) return 'other';
  const method = calleeName(call) ?? '';
  if (REMOVES.test(method) || (method in Map.prototype && isOfMapSubclass(receiver))) return 'memory';
  // A callback that is written in place is part of the method's body, and so is examined with it.
  const iterates = ITERATES.test(method) && !!call.arguments[0] && isFunction(call.arguments[0]);
  const computes = COMPUTES.test(method) || COMPUTING_GLOBALS.test(qualifiedNameOf(call.callee) ?? '');
  return iterates || computes ? 'none' : 'other';
}

/** `this` or `super` in a class that extends `Map`. */
function isOfMapSubclass(receiver: Node): boolean {
  const base = isOfType(receiver, 'Super', 'ThisExpression') ? classOf(receiver)?.superClass : null;
  return !!base && qualifiedNameOf(base) === 'Map';
}
