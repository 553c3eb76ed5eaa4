/** Writes a warning through the logger that the file or the class already uses, in the form of one of its calls. */
import { tracked } from 'lockproof-engine/caches';
import { ancestorsOf, contains, propertyName } from 'lockproof-engine/syntax';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  functionsAround,
  isClass,
  isOfThis,
  rootOf,
} from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { supertypesOf } from '../../../semantic/types/contracts.ts';
import { targetOf, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { storedIn } from '../../../semantic/resolution/members.ts';
import { conditionsOf, testsPresence } from '../../../semantic/flow/reply-uses.ts';
import {
  fileOf,
  hasNodeOfType,
  isTypeScript,
  nodesIn,
  nodesOfType,
  sourceOf,
  textOf,
} from '../../../semantic/sources.ts';
import { mayHaveType } from '../../../semantic/types/infer.ts';
import { bindingOf, isReassigned, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { installedMajor } from '../../../workspace/packages.ts';
import { isPrivate, membersNamed } from '../../../project/description/private-members.ts';
import { writeCall } from './edits.ts';
import { findMethod, isPlainLogger, listArguments, PLAIN_LOGGERS, requiresMore } from './log-call.ts';
import { forbidsConsoleWarn } from './project-style.ts';

/** In the order in which their calls serve as a model. */
const LEVELS = ['warn', 'error', 'info', 'log', 'debug'];
const LOGGER_NAME = /(?:^|[#_])log(?:ger)?$|Log(?:ger)?$|LOG(?:GER)?$/;

const MAX_MODELS = 20;

/** @param message an expression */
export const writeWarning = (at: Node, message: string): string =>
  `${writeOwnWarning(at, message) ?? writeCall(chooseBuiltInLog(at), [message])};`;

/** Where the linter forbids the console, Node.js has its own warnings. A client that opens sockets shows that this is no edge runtime. */
function chooseBuiltInLog(at: Node): string {
  const file = fileOf(at);
  const hasProcess = (): boolean =>
    !variableNamed(at, 'process')?.defs.length &&
    ['ioredis', 'redis'].some((client) => installedMajor(file.path, client) !== null);
  return forbidsConsoleWarn(file) && hasProcess() ? 'process.emitWarning' : 'console.warn';
}

/** Null if no logger of the file is known to take a message. */
export function writeOwnWarning(at: Node, message: string): string | null {
  const program = sourceOf(at).ast;
  const own = groupLogCalls(program)
    .filter(([call]) => isInScope(calledOn(call), at))
    .flat();
  const inScope = own.length > 0 ? own : listInheritedLogCalls(at);
  const loggers = [...Map.groupBy(inScope, (call) => textOf(calledOn(call) ?? call)).values()];
  const present = loggers.find(
    (calls) => isAlwaysSet(calledOn(calls[0]) ?? calls[0]) && calls.some((call) => showsPresence(call, at)),
  );
  const optional = present
    ? undefined
    : loggers.map((calls) => calls.filter(allowsMissingLogger)).find(({ length }) => length > 0);
  const all = (present ?? optional ?? []).slice(0, MAX_MODELS);
  // A call of `info` may show the way to `warn` where one of `error`, with other parameters, does not.
  const calls = [
    ...all.filter(
      (call) => targetOf(call.callee) && findMethod(call) === 'warn' && listArguments(call, message),
    ),
    ...all,
  ];
  // One call may show that the logger has the method, and another what the method takes.
  const args = calls.map((model) => listArguments(model, message)).find((list) => list !== null);
  const logger = calls[0] && calledOn(calls[0]);
  const method = calls
    .flatMap((call) => findMethod(call) ?? [])
    .find((name) => logger && args && !requiresMore(logger, name, args.length));
  const [dot, guard] = [optional ? '?.' : '.', all.some((call) => call.optional) ? '?.' : ''];
  if (logger && method && args) return writeCall(textOf(logger) + dot + method + guard, args);
  const callee = findLogFunction(at) ?? findUnusedLogger(at);
  return callee && writeCall(callee, [message]);
}

/** True for `this.logger?.warn(…)`, if what holds the logger is always there or optional too. */
function allowsMissingLogger({ callee }: CallExpression): boolean {
  if (callee.type !== 'MemberExpression' || !callee.optional) return false;
  return (callee.object.type === 'MemberExpression' && callee.object.optional) || isHolderSet(callee.object);
}

const isHolderSet = (logger: Node): boolean =>
  logger.type !== 'MemberExpression' || logger.object.type === 'ThisExpression' || isAlwaysSet(logger.object);

/** The calls of a base class on a logger in one of its fields, unless that is private. */
function listInheritedLogCalls(at: Node): CallExpression[] {
  const owner = isInMethod(at) ? classOf(at) : null;
  return (owner?.superClass ? supertypesOf(owner).filter(isClass) : []).flatMap((base) =>
    listLogCalls(sourceOf(base).ast).filter((call) => {
      const logger = calledOn(call);
      if (!logger || !isOfThis(logger)) return false;
      return classOf(call) === base && isInMethod(call) && !membersNamed(logger).some(isPrivate);
    }),
  );
}

/** A function such as `logWarning(text)` or `logError(text, error?)` that the file calls. */
function findLogFunction(at: Node): string | null {
  const model = listLogFunctionCalls(sourceOf(at).ast).find(
    (call) => isInScope(call.callee, at) && isAlwaysSet(call.callee) && listArguments(call, '')?.length === 1,
  );
  return model ? textOf(model.callee) : null;
}

const listLogFunctionCalls = tracked((program: Node) => {
  const calls = nodesOfType(program, 'CallExpression');
  return [/^(?:logWarn(?:ing)?|warn)$/, /^logError$/].flatMap((name) =>
    calls.filter(({ callee }) => callee.type === 'Identifier' && name.test(callee.name)),
  );
});

/** A logger of a known package that the class or the module declares, and does not call. */
function findUnusedLogger(at: Node): string | null {
  const isPlain = (value: Node): boolean =>
    valuesOf(value).every(
      (one) => one.kind === 'package' && one.member === null && PLAIN_LOGGERS.test(one.name),
    );
  const field = (isInMethod(at) ? classOf(at)?.body.body : null)?.find(
    (member) =>
      member.type === 'PropertyDefinition' &&
      !member.static &&
      LOGGER_NAME.test(propertyName(member) ?? '') &&
      member.value &&
      isPlain(member.value),
  );
  if (field?.type === 'PropertyDefinition') return `this.${textOf(field.key)}.warn`;
  const [name] = variableNamed(at, 'logger')?.identifiers ?? [];
  return name && isInScope(name, at) && isPlain(name) ? 'logger.warn' : null;
}

const listLogCalls = tracked((program: Node) => {
  const calls = nodesOfType(program, 'CallExpression');
  return LEVELS.flatMap((level) => calls.filter((call) => calleeName(call) === level && isLogger(call)));
});

/** By logger: the same text, read from the same variable or `this`. */
const groupLogCalls = tracked((program: Node) => [
  ...Map.groupBy(listLogCalls(program), (call) => {
    const root = rootOf(call.callee);
    const home = root.type === 'ThisExpression' ? holderOfThis(root) : bindingOf(root)?.identifiers[0];
    return `${textOf(calledOn(call) ?? call)} ${home?.range[0] ?? ''}`;
  }).values(),
]);

/** By its name or by what it does. The console is only the last resort. */
function isLogger(call: CallExpression): boolean {
  const logger = calledOn(call);
  if (!logger || qualifiedNameOf(logger) === 'console') return false;
  const own = targetOf(call.callee);
  if (own && nodesIn(own).some(endsRequest)) return false;
  if (LOGGER_NAME.test(propertyName(logger) ?? '')) return true;
  // A response has an `error` too, and a job a `log`.
  return isLogCall(call) && (!!own || isPlainLogger(call) || !/^(?:error|log)$/.test(calleeName(call) ?? ''));
}

const endsRequest = (node: Node): boolean =>
  node.type === 'ThrowStatement' ||
  (node.type === 'CallExpression' && qualifiedNameOf(node.callee) === 'process.exit');

/**
 * JavaScript does not say whether a logger that is passed in may be missing. A call shows that it is not, unless it depends on a flag
 * that the place of the warning does not depend on.
 */
function showsPresence(call: CallExpression, at: Node): boolean {
  const root = rootOf(call.callee);
  const declared = bindingOf(root)?.identifiers[0];
  if (isTypeScript(call) || (root.type !== 'ThisExpression' && !(declared && functionOf(declared))))
    return true;
  const dependsOnReply = (node: Node): boolean =>
    node.type === 'AwaitExpression' ||
    !!bindingOf(node)?.references.some(
      ({ writeExpr }) => writeExpr && hasNodeOfType(writeExpr, 'AwaitExpression'),
    );
  return (
    valuesOf(call.callee).every(({ kind }) => kind === 'package') ||
    [call, ...ancestorsOf(call)]
      .filter((node) => node.parent?.type !== 'BlockStatement' && !contains(node, at))
      .flatMap(conditionsOf)
      .every(([condition]) => nodesIn(condition).some(dependsOnReply))
  );
}

function isInScope(logger: Node | null, at: Node): boolean {
  if (logger?.type === 'MemberExpression') return !logger.computed && isInScope(logger.object, at);
  if (logger?.type === 'Identifier') {
    const variable = variableNamed(at, logger.name);
    const declared = variable?.identifiers[0];
    // A local variable that is declared further down has no value yet.
    const isReady = !declared || declared.range[0] < at.range[0] || variable.scope.block.type === 'Program';
    return isReady && variable === variableNamed(logger, logger.name);
  }
  return logger?.type === 'ThisExpression' && !!holderOfThis(at) && holderOfThis(logger) === holderOfThis(at);
}

/** False for a logger or client that the file tests for, or sets only later or on some paths. */
export const isAlwaysSet: (logger: Node) => boolean = tracked((logger: Node) => {
  const variable = bindingOf(logger);
  const owner = isOfThis(logger) ? classOf(logger) : null;
  const writes = owner ? storedIn(owner, propertyName(logger) ?? '') : [];
  const isInitialised = (value: Node): boolean => {
    const fn = functionOf(value);
    const isAtStart = !fn || !contains(owner ?? fn, fn) || propertyName(fn.parent) === 'constructor';
    return isAtStart && ancestorsOf(value).every((node) => node.type !== 'IfStatement');
  };
  const isTested = (node: Node): boolean =>
    node.type === logger.type &&
    textOf(node) === textOf(logger) &&
    (testsPresence(node) ||
      (!!node.parent &&
        (node.parent.type === 'LogicalExpression' ||
          ('optional' in node.parent && node.parent.optional === true))));
  return (
    !mayHaveType(logger, 'empty') &&
    !(variable && isReassigned(variable)) &&
    (writes.length === 0 || writes.some(isInitialised)) &&
    !nodesIn(sourceOf(logger).ast).some(isTested) &&
    isHolderSet(logger)
  );
});

/** The body of the class, or the object literal such as a mixin, whose method a node is in. */
function holderOfThis(node: Node): Node | null {
  const member =
    node.type === 'MethodDefinition'
      ? node
      : functionsAround(node).find(({ type }) => type !== 'ArrowFunctionExpression')?.parent;
  return member?.type === 'Property' || (member?.type === 'MethodDefinition' && !member.static)
    ? member.parent
    : null;
}

const isInMethod = (node: Node): boolean => holderOfThis(node)?.type === 'ClassBody';
