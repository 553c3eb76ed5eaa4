/** The level and the arguments of a warning, from a call that the user's code makes to the same logger. */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { calledOn, calleeName, objectProperty, stringValue } from '../../../semantic/syntax/ast.ts';
import { listSignatures } from '../../../semantic/types/contracts.ts';
import { select, targetOf, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { isOptional, parametersOf } from '../../../semantic/syntax/functions.ts';
import { isLogCall, isSentence } from '../../../semantic/effects/logging.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { isPresenceAt, testsPresence } from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript, projectOf, textOf } from '../../../semantic/sources.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { matching } from '../../../workspace/text-facts.ts';

export const PLAIN_LOGGERS = /^(?:pino|winston|bunyan|log4js|loglevel|consola|@nestjs\/common)$/;

export const isPlainLogger = ({ callee }: CallExpression): boolean =>
  valuesOf(callee).every((one) => one.kind === 'package' && PLAIN_LOGGERS.test(one.name));

/** `warn` if the logger is shown to have it, else the model's own level, or `error` in place of `debug`, which is usually off. */
export function findMethod(model: CallExpression): string | null {
  const level = calleeName(model);
  const [logger, own] = [calledOn(model) ?? model, targetOf(model.callee)];
  const members = select(valuesOf(logger), 'warn', PROJECT);
  const hasTwin = members.every(
    ({ node }) => node && 'params' in node && node.params.length === own?.params.length,
  );
  if (level === 'warn' || isPlainLogger(model) || (members.length > 0 && hasTwin)) return 'warn';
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
  return projectOf(logger).filesContaining('warn', matching(new RegExp(RegExp.escape(call)))).length > 0;
}

/** The arguments in the form of the model. Null if the logger may require a tag or fields of its own. */
export function listArguments(model: CallExpression, message: string): string[] | null {
  const [first, second, third] = model.arguments;
  if (!first) return null;
  if (isPlainLogger(model)) return [message];
  const own = targetOf(model.callee);
  const required = own && parametersOf(own).filter((one) => !isOptional(one));
  if (hasType(first, 'string')) {
    if (!second) return [message];
    if (required)
      return required.slice(1).every((one) => !isTypeScript(model) && mayBeLeftOut(one)) ? [message] : null;
    const isEnough = second.type === 'ObjectExpression' && !isTypeScript(model);
    // Without types, a missing error or object of fields is simply undefined. The loggers of packages make them optional.
    const takesData =
      (!isTypeScript(model) || valuesOf(model.callee).every(({ kind }) => kind === 'package')) &&
      isSentence(first) &&
      !model.arguments.slice(1).some(isText);
    return isEnough || takesData ? [message] : null;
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

/** True if a declaration of the logger's method has more required parameters. */
export function requiresMore(logger: Node, method: string, count: number): boolean {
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
