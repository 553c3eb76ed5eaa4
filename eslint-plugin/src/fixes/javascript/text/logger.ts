/** Writes a warning through the logger that the file or the class already uses, in the form of one of its calls. */
import { PROJECT } from '../../../semantic/reach.js';
import { once } from '../../../support/once.js';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  functionsAround,
  isClass,
  objectProperty,
  stringValue,
} from '../../../semantic/ast.js';
import { bindingOf, isReassigned, readsOf, variableNamed } from '../../../semantic/variables.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { select, targetOf, valuesOf } from '../../../semantic/definitions.js';
import { isOptional, parametersOf, patternOf } from '../../../semantic/functions.js';
import { hasType, mayHaveType } from '../../../semantic/types.js';
import { isTypeScript, nodesIn, projectOf, sourceOf, textOf } from '../../../semantic/sources.js';
import { formatCall } from './edits.js';
import { layoutOf } from './layout.js';
import { qualifiedNameOf } from '../../../semantic/built-ins.js';
import { isLogCall, isSentence } from '../../../semantic/logging.js';
import { ancestorsOf, contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { listSignatures, supertypesOf } from '../../../semantic/contracts.js';
import { groupBy } from '../../../support/groups.js';
import { storedIn } from '../../../semantic/members.js';
import { isPresenceAt, testsPresence } from '../../../semantic/reply-uses.js';
import { resolve } from '../../../semantic/values.js';

/** In the order in which their calls serve as a model. */
const LEVELS = ['warn', 'error', 'info', 'log', 'debug'];
const LOGGER_NAME = /(?:^|[#_])log(?:ger)?$|Log(?:ger)?$|LOG(?:GER)?$/;
const PLAIN_LOGGERS = /^(?:pino|winston|bunyan|log4js|loglevel|consola|@nestjs\/common)$/;

/** @param message an expression */
export const writeWarning = (at: Node, message: string): string =>
  `${writeOwnWarning(at, message) ?? formatWarning(at, 'console.warn', [message])};`;

/** Null if no logger of the file is known to take a message. */
export function writeOwnWarning(at: Node, message: string): string | null {
  const program = sourceOf(at).ast;
  const own = listLogCalls(program).filter((call) => isInScope(calledOn(call), at));
  const inScope = own.length > 0 ? own : listInheritedLogCalls(at);
  const all =
    [...groupBy(inScope, (call) => textOf(calledOn(call) ?? call)).values()].find(([first]) =>
      isAlwaysSet(calledOn(first) ?? first),
    ) ?? [];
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
  if (logger && method && args) return formatWarning(at, `${textOf(logger)}.${method}`, args);
  const callee = findLogFunction(at) ?? findUnusedLogger(at);
  return callee && formatWarning(at, callee, [message]);
}

/** A warning stands in a branch, one level deeper than the code that it is about. */
const formatWarning = (at: Node, callee: string, args: readonly string[]): string =>
  formatCall(at, layoutOf(at).indent, callee, args);

/** True if a declaration of the logger's method has more required parameters. */
function requiresMore(logger: Node, method: string, count: number): boolean {
  const loggers = valuesOf(logger);
  const declared = [
    ...loggers.flatMap(({ node }) => (node ? listSignatures(node, method) : [])),
    ...select(loggers, method, PROJECT).flatMap(({ node }) => (node && isFunction(node) ? node : [])),
  ];
  return (
    isTypeScript(logger) &&
    declared.some((fn) => parametersOf(fn).filter((one) => !isOptional(one)).length > count)
  );
}

/** The calls of a base class on a logger in one of its fields, unless that is private. */
function listInheritedLogCalls(at: Node): CallExpression[] {
  const owner = isInMethod(at) ? classOf(at) : null;
  return (owner?.superClass ? supertypesOf(owner).filter(isClass) : []).flatMap((base) =>
    listLogCalls(sourceOf(base).ast).filter((call) => {
      const logger = calledOn(call);
      if (logger?.type !== 'MemberExpression' || logger.object.type !== 'ThisExpression') return false;
      const isPrivate = nodesIn(base).some(
        (node) =>
          'accessibility' in node &&
          node.accessibility === 'private' &&
          propertyName(patternOf(node)) === propertyName(logger),
      );
      return (
        classOf(call) === base && isInMethod(call) && logger.property.type === 'Identifier' && !isPrivate
      );
    }),
  );
}

/** A function such as `logWarning(text)` or `logError(text, error?)` that the file calls. */
function findLogFunction(at: Node): string | null {
  const calls = nodesIn(sourceOf(at).ast).filter((node) => node.type === 'CallExpression');
  const [model] = [/^(?:logWarn(?:ing)?|warn)$/, /^logError$/].flatMap((name) =>
    calls.filter(
      (call) =>
        call.callee.type === 'Identifier' &&
        name.test(call.callee.name) &&
        isInScope(call.callee, at) &&
        isAlwaysSet(call.callee) &&
        listArguments(call, '')?.length === 1,
    ),
  );
  return model ? textOf(model.callee) : null;
}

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

const listLogCalls = once((program: Node) => {
  const calls = nodesIn(program)
    .filter((node) => node.type === 'CallExpression')
    .filter((call) => LEVELS.includes(calleeName(call) ?? '') && isLogger(call));
  return LEVELS.flatMap((level) => calls.filter((call) => calleeName(call) === level));
});

/** By its name or by what it does. The console is only the last resort. */
function isLogger(call: CallExpression): boolean {
  const logger = calledOn(call);
  if (!logger || qualifiedNameOf(logger) === 'console') return false;
  return LOGGER_NAME.test(propertyName(logger) ?? '') || isLogCall(call);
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

/** False for a logger that the file tests for, or sets only later or on some paths. */
function isAlwaysSet(logger: Node): boolean {
  const variable = bindingOf(logger);
  const owner =
    logger.type === 'MemberExpression' && logger.object.type === 'ThisExpression' ? classOf(logger) : null;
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
    (logger.type !== 'MemberExpression' ||
      logger.object.type === 'ThisExpression' ||
      isAlwaysSet(logger.object))
  );
}

/** The body of the class, or the object literal such as a mixin, whose method a node is in. */
function holderOfThis(node: Node): Node | null {
  const member = functionsAround(node).find(({ type }) => type !== 'ArrowFunctionExpression')?.parent;
  return member?.type === 'Property' || (member?.type === 'MethodDefinition' && !member.static)
    ? member.parent
    : null;
}

const isInMethod = (node: Node): boolean => holderOfThis(node)?.type === 'ClassBody';

const isPlainLogger = ({ callee }: CallExpression): boolean =>
  valuesOf(callee).every((one) => one.kind === 'package' && PLAIN_LOGGERS.test(one.name));

/** `warn` if the logger is shown to have it, else the model's own level, or `error` in place of `debug`, which is usually off. */
function findMethod(model: CallExpression): string | null {
  const level = calleeName(model);
  const members = select(valuesOf(calledOn(model) ?? model), 'warn', PROJECT);
  const hasTwin = members.every(({ node }) => {
    const own = targetOf(model.callee);
    return !!own && !!node && 'params' in node && node.params.length === own.params.length;
  });
  if (level === 'warn' || isPlainLogger(model) || (members.length > 0 && hasTwin)) return 'warn';
  const logger = calledOn(model) ?? model;
  const isOutOfSight = valuesOf(logger).every(({ kind }) => kind === 'package' || kind === 'unknown');
  if (level !== 'debug') return level === 'info' && isOutOfSight && warnsElsewhere(logger) ? 'warn' : level;
  // Every set of levels with `debug` has `error`, but the declared type of a parameter or field may leave it out.
  const isWhole = !isTypeScript(model) || bindingOf(logger)?.defs[0]?.parent?.type === 'ImportDeclaration';
  if (!isOutOfSight || !isWhole) return null;
  return warnsElsewhere(logger) ? 'warn' : 'error';
}

/** True if the project calls `warn` on a logger of this name. */
function warnsElsewhere(logger: Node): boolean {
  const call = `${propertyName(logger) ?? textOf(logger)}.warn(`;
  return (
    projectOf(logger).filesContaining('warn', { id: call, test: (text) => text.includes(call) }).length > 0
  );
}

/** The arguments in the form of the model. Null if the logger may require a tag or fields of its own. */
function listArguments(model: CallExpression, message: string): string[] | null {
  const [first, second, third] = model.arguments;
  if (!first) return null;
  if (isPlainLogger(model)) return [message];
  const own = targetOf(model.callee);
  const required = own && parametersOf(own).filter((one) => !isOptional(one));
  if (hasType(first, 'string')) {
    if (required)
      return !second ||
        required.length <= 1 ||
        (!isTypeScript(model) && required.slice(1).every(mayBeLeftOut))
        ? [message]
        : null;
    const isEnough = second?.type === 'ObjectExpression' && !isTypeScript(model);
    // Without types, a missing error or object of fields is simply undefined. The loggers of packages make them optional.
    const takesData =
      !!second &&
      (!isTypeScript(model) || valuesOf(model.callee).every(({ kind }) => kind === 'package')) &&
      isSentence(first) &&
      !model.arguments.slice(1).some(isText);
    return !second || isEnough || takesData ? [message] : null;
  }
  if (first.type !== 'ObjectExpression' || third) return null;
  const type = required?.[0]?.type === 'Identifier' ? required[0].typeAnnotation?.typeAnnotation : undefined;
  // The type of a package's logger is out of sight. A field that it requires would be a constant, such as the name of an event.
  const isOpen = own ? !!type && takesAnyFields(type) : !!second && first.properties.every(holdsData);
  if (isTypeScript(model) && !isOpen) return null;
  if (second) return hasType(second, 'string') || propertyName(second) === 'message' ? ['{}', message] : null;
  const field = ['message', 'msg'].find((name) => objectProperty(first, name));
  return field ? [`{ ${field}: ${message} }`] : null;
}

/** Text behind the first argument may be the message, and the first one a tag. */
const isText = (argument: Node): boolean =>
  resolve(argument).type === 'TemplateLiteral' || stringValue(resolve(argument)) !== null;

/** True for a parameter of the project's own logger that is only tested, logged or put into an object. */
function mayBeLeftOut(parameter: Node): boolean {
  const variable = bindingOf(parameter);
  const isHarmless = (read: Node): boolean => {
    const { parent } = read;
    if (testsPresence(read) || isPresenceAt(read, textOf(read), true)) return true;
    if (parent?.type === 'SpreadElement') return parent.parent.type === 'ObjectExpression';
    if (parent?.type === 'MemberExpression') return parent.optional;
    if (parent?.type === 'LogicalExpression') return parent.left === read;
    return (
      parent?.type === 'Property' ||
      (parent?.type === 'CallExpression' && isLogCall(parent) && !targetOf(parent.callee))
    );
  };
  return !!variable && readsOf(variable).every(isHarmless);
}

const holdsData = (field: Node): boolean => field.type === 'Property' && stringValue(field.value) === null;

const takesAnyFields = (type: Node): boolean =>
  type.type === 'TSUnionType'
    ? type.types.some(takesAnyFields)
    : type.type === 'TSTypeReference'
      ? propertyName(type.typeName) === 'Record' && type.typeArguments?.params[0]?.type === 'TSStringKeyword'
      : ['TSAnyKeyword', 'TSObjectKeyword', 'TSUnknownKeyword'].includes(type.type);
