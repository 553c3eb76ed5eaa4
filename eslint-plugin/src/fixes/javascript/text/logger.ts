/** Writes a warning through the logger that the file or the class already uses, in the form of one of its calls. */
import { PROJECT } from '../../../semantic/reach.js';
import { once } from '../../../support/once.js';
import { calledOn, calleeName, classOf, functionsAround } from '../../../semantic/ast.js';
import { variableNamed } from '../../../semantic/variables.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { select, targetOf, valuesOf } from '../../../semantic/definitions.js';
import { isOptional, parametersOf } from '../../../semantic/functions.js';
import { hasType, mayHaveType } from '../../../semantic/types.js';
import { isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { formatCall } from './edits.js';
import { qualifiedNameOf } from '../../../semantic/built-ins.js';
import { isLogCall } from '../../../semantic/logging.js';
import { propertyName } from 'lockproof-engine/syntax';

/** In the order in which their calls serve as a model. */
const LEVELS = ['warn', 'error', 'info', 'log', 'debug'];
const PLAIN_LOGGERS = /^(?:pino|winston|bunyan|log4js|loglevel|consola|@nestjs\/common)$/;

/** @param message an expression */
export function writeWarning(at: Node, message: string): string {
  const calls = listLogCalls(sourceOf(at).ast).filter(
    (call) => isInScope(calledOn(call), at) && !mayHaveType(calledOn(call) ?? call, 'empty'),
  );
  const [own] = calls.flatMap((model) => {
    const [method, context] = [findMethod(model), listContext(model)];
    return method && context
      ? formatCall(at, '', `${textOf(calledOn(model) ?? model)}.${method}`, [...context, message])
      : [];
  });
  return `${own ?? `console.warn(${message})`};`;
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
  return (
    /(?:^|[#_])log(?:ger)?$|Log(?:ger)?$|LOG(?:GER)?$/.test(propertyName(logger) ?? '') || isLogCall(call)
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
  const isInMethod = (node: Node): boolean => {
    const member = functionsAround(node).find(({ type }) => type !== 'ArrowFunctionExpression')?.parent;
    return member?.type === 'MethodDefinition' && !member.static;
  };
  return (
    logger?.type === 'ThisExpression' && classOf(logger) === classOf(at) && [logger, at].every(isInMethod)
  );
}

const isPlainLogger = ({ callee }: CallExpression): boolean =>
  valuesOf(callee).every((one) => one.kind === 'package' && PLAIN_LOGGERS.test(one.name));

/** `warn` if the logger is shown to have it, else the model's own `error`. */
function findMethod(model: CallExpression): string | null {
  const level = calleeName(model);
  const members = select(valuesOf(calledOn(model) ?? model), 'warn', PROJECT);
  const hasTwin = members.every(({ node }) => {
    const own = targetOf(model.callee);
    return !!own && !!node && 'params' in node && node.params.length === own.params.length;
  });
  if (level === 'warn' || isPlainLogger(model) || (members.length > 0 && hasTwin)) return 'warn';
  return level === 'error' ? level : null;
}

/** The arguments before the message. Null if the logger may require a tag or fields of its own. */
function listContext(model: CallExpression): string[] | null {
  const [first, second, third] = model.arguments;
  if (!first) return null;
  if (isPlainLogger(model)) return [];
  const own = targetOf(model.callee);
  if (hasType(first, 'string')) {
    const isEnough = own
      ? parametersOf(own).filter((one) => !isOptional(one)).length <= 1
      : second?.type === 'ObjectExpression' && !isTypeScript(model);
    return !second || isEnough ? [] : null;
  }
  const takesFields = first.type === 'ObjectExpression' && !!second && !third && hasType(second, 'string');
  return takesFields && !isTypeScript(model) ? ['{}'] : null;
}
