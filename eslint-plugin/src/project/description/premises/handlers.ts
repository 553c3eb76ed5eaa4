/** Whether code depends on more than the fact of a failure or a loss. */
import { CLIENT_ERRORS } from 'lockproof-engine/clients';
import { ancestorsOf, contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { listEffects } from '../../../semantic/effects/index.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { isCondition, isEquality, isPresenceAt, outcomeAt } from '../../../semantic/flow/reply-uses.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import {
  hasNodeOfType,
  nodesOfType,
  openProgram,
  projectOf,
  textOf,
  type Sources,
} from '../../../semantic/sources.ts';
import { functionOf, isCallOf, stringValue, wrapped } from '../../../semantic/syntax/ast.ts';
import { asParameter, parametersOf, patternOf } from '../../../semantic/syntax/functions.ts';
import { bindingOf, readsOfName } from '../../../semantic/syntax/variables.ts';
import { closureOf } from '../../../support/groups.ts';
import type { Node } from '../../../support/types.ts';
import { isScript } from '../../../workspace/languages.ts';
import { stored } from '../../../workspace/stored.ts';
import { matching } from '../../../workspace/text-facts.ts';
import { isAcquire, withCallers, type Site } from '../sites/index.ts';
import type { Objection } from './objection.ts';

/** The place at which a `catch` or a rejection handler tells one error from another, itself or in a function of the project. */
export const findErrorTest = (handler: Node): Node | undefined =>
  closureOf(listReadsOfError(handler), listDerived).find(isInspected);

/** True for a handler that is written in place, throws nothing, and gives its error to no code but a log. */
export const onlyLogs = (handler: Node): boolean =>
  (handler.type === 'CatchClause' || isFunction(handler)) &&
  !hasNodeOfType(handler, 'ThrowStatement') &&
  listReadsOfError(handler).every((read) => listAround(read).some(isLogCall));

function listReadsOfError(handler: Node): Node[] {
  const fn = handler.type === 'CatchClause' || isFunction(handler) ? handler : targetOf(handler);
  return listReadsOf(fn?.type === 'CatchClause' ? fn.param : fn?.params[0]);
}

/** The reads of the names that a parameter or a pattern declares. */
const listReadsOf = (pattern: Node | null | undefined): Node[] =>
  pattern ? nodesOfType(pattern, 'Identifier').flatMap((name) => readsOfName(name)) : [];

/** The expressions around a read, within its statement. */
function listAround(read: Node): Node[] {
  const all = [read, ...ancestorsOf(read)];
  return all.slice(
    0,
    all.findIndex(({ type }) => /(?:Statement|Declaration)$/.test(type)),
  );
}

/** The reads of a variable or a parameter that gets something of the error. */
function listDerived(read: Node): Node[] {
  const around = listAround(read);
  if (around.some(isLogCall)) return [];
  return around.flatMap((node) => {
    const { parent } = node;
    if (parent?.type === 'VariableDeclarator' && parent.init === node) return listReadsOf(parent.id);
    const index = parent?.type === 'CallExpression' ? parent.arguments.findIndex((one) => one === node) : -1;
    const fn = index >= 0 && parent?.type === 'CallExpression' ? targetOf(parent.callee) : null;
    return listReadsOf(fn && parametersOf(fn)[index]);
  });
}

/** Each error has these, and they are for people to read. */
const TEXT_OF_ERROR = /^(?:message|stack|toString)$/;
/** Methods that look a value up. */
const LOOKS_UP = ['exec', 'get', 'has', 'includes', 'indexOf', 'test'];

/** False only if the error, or its text, is logged, thrown or handed on as it is. */
function isInspected(read: Node): boolean {
  const around = listAround(read);
  const { parent } = wrapped(read);
  // Every client's errors are instances of `Error`.
  if (around.some(isLogCall) || textOf(parent ?? read).endsWith(' instanceof Error') || isCondition(read))
    return false;
  const declared = bindingOf(read)?.identifiers[0]?.parent;
  const part = declared?.type === 'AssignmentPattern' ? declared.parent : declared;
  if (part?.type === 'Property' && !TEXT_OF_ERROR.test(propertyName(part) ?? '')) return true;
  return around.some((node) => isCondition(node) || derivesFrom(node));
}

function derivesFrom(operand: Node): boolean {
  const { parent } = operand;
  switch (parent?.type) {
    case 'SwitchStatement':
      return true;
    case 'BinaryExpression':
      return parent.operator !== '+';
    case 'MemberExpression':
      return parent.object !== operand || !TEXT_OF_ERROR.test(propertyName(parent) ?? '');
    default:
      return isCallOf(parent, LOOKS_UP);
  }
}

const NAMES_CLIENT_ERROR = new RegExp(`\\b(?:${CLIENT_ERRORS.join('|')})\\b`);
/** The client calls these with the errors of its connection, and not with those of a command's promise. */
const CLIENT_CALLBACK = /^(?:reconnectOnError|reconnectStrategy|retry_?strategy)$/i;

const isOfConnection = (node: Node): boolean =>
  isCallOf(node, ['on', 'once']) ||
  (node.type === 'Property' && CLIENT_CALLBACK.test(propertyName(node) ?? ''));

const listFilesNamingError = stored('names an error of a client', (project: Sources) => [
  ...new Set(
    CLIENT_ERRORS.flatMap((name) => project.codeContaining(name, matching(NAMES_CLIENT_ERROR))).filter(
      (path) => isScript(path) && !project.isTest(path),
    ),
  ),
]);

/** The first place in the application that names a class, a code or a message of a client's errors. */
export function findNameOfClientError(from: Node): Node | undefined {
  for (const path of listFilesNamingError(projectOf(from))) {
    const program = openProgram(from, path);
    const name = (program ? nodesOfType(program, 'Identifier', 'Literal') : []).find(
      (node) => NAMES_CLIENT_ERROR.test(textOf(node)) && !ancestorsOf(node).some(isOfConnection),
    );
    if (name) return name;
  }
  return undefined;
}

/** Fields in which the errors of a client and of the runtime are alike: their text, and those of HTTP and validation, which both lack. */
const COMMON_FIELDS =
  'message|stack|toString|status|statusCode|getStatus|getResponse|response|headers|expose|isBoom|isOperational|details|errors|issues';
const COMMON_FIELD = new RegExp(`^(?:${COMMON_FIELDS})$`);
const ERROR_WORDS = ['err', 'error', 'exception', 'reason'];
const ERROR_NAME = `(?:e|${ERROR_WORDS.join('|')})`;

/** Rules out a file that only reads common fields of its errors, or compares a name or a code. */
const READS_OTHER_FIELD = new RegExp(
  `\\b${ERROR_NAME}(?: as [^)]*\\))?[?!]?(?:\\[|\\.(?!(?:${COMMON_FIELDS})\\b|(?:code|name) [!=]=)\\w)|(?:\\} =| in) ${ERROR_NAME}\\b`,
);
const HAS_OPEN_HANDLER = new RegExp(
  `(?<!catch )[(,]\\s*(?:${ERROR_WORDS.join('|')})(?::|(?:,[^()]*)?\\)\\s*(?:[:{]|=>))|\\bnext\\(|\\.reason\\b`,
);

const listFilesWithOpenHandler = stored('reads a field of an error', (project: Sources) =>
  [
    ...new Set(
      [...ERROR_WORDS, 'next'].flatMap((word) => project.codeContaining(word, matching(READS_OTHER_FIELD))),
    ),
  ].filter(
    (path) => isScript(path) && !project.isTest(path) && project.passes(path, matching(HAS_OPEN_HANDLER)),
  ),
);

/** The first place at which code that may get any error of the application reads a field that is not known to be common. */
export function findOpenErrorTest(from: Node): Node | undefined {
  for (const path of listFilesWithOpenHandler(projectOf(from))) {
    const program = openProgram(from, path);
    const test = program && listOpenErrors(program).find(readsOtherField);
    if (test) return test;
  }
  return undefined;
}

/** The reads of an error that may come from anywhere: a parameter, the `reason` of a result, or what a middleware catches of `next()`. */
function listOpenErrors(program: Node): Node[] {
  const callsParameter = (block: Node): boolean =>
    nodesOfType(block, 'CallExpression').some(({ callee }) => asParameter(callee));
  const parameters = nodesOfType(
    program,
    'ArrowFunctionExpression',
    'FunctionDeclaration',
    'FunctionExpression',
  )
    .filter((fn) => !isCallOf(fn.parent, ['catch', 'then']) && ![fn, ...ancestorsOf(fn)].some(isOfConnection))
    .flatMap((fn) => parametersOf(fn).map(patternOf))
    .filter((name) => ERROR_WORDS.includes(propertyName(name) ?? ''));
  const caught = nodesOfType(program, 'TryStatement').flatMap(({ block, handler }) =>
    handler?.param && callsParameter(block) ? handler.param : [],
  );
  return [
    ...[...parameters, ...caught].flatMap(listReadsOf),
    ...nodesOfType(program, 'MemberExpression').filter((member) => propertyName(member) === 'reason'),
  ];
}

/** A name or a code that is only compared matters if it is a client's, which `findNameOfClientError` finds. */
function readsOtherField(error: Node): boolean {
  const { parent } = wrapped(error);
  const isOther = (field: Node): boolean => !COMMON_FIELD.test(propertyName(field) ?? '');
  if (listAround(error).some(isLogCall)) return false;
  if (parent?.type === 'BinaryExpression')
    return parent.operator === 'in' && !COMMON_FIELD.test(stringValue(parent.left) ?? '');
  if (parent?.type === 'VariableDeclarator')
    return parent.id.type === 'ObjectPattern' && parent.id.properties.some(isOther);
  if (parent?.type !== 'MemberExpression' || !isOther(parent)) return false;
  return !(/^(?:code|name)$/.test(propertyName(parent) ?? '') && isEquality(wrapped(parent).parent));
}

/**
 * What a leader starts when it wins, and what it ends only while its flag is up. If a fix lowers the flag alone, the first would be
 * started twice, and the second never ended.
 */
export function listDuties(flag: Node, all: readonly Site[]): Objection[] {
  const sites = all.flatMap(withCallers);
  const isOfLock = (effect: Node): boolean =>
    sites.some(({ call }) => contains(effect, call) || contains(call, effect)) ||
    (effect.type === 'AssignmentExpression' && textOf(effect.left) === textOf(flag));
  return sites
    .flatMap((site) =>
      listEffects(functionOf(site.call) ?? site.call).filter((effect) =>
        isAcquire(site)
          ? outcomeAt(effect, site.call) === true ||
            [true, false].every((isUp) => isPresenceAt(effect, textOf(flag), isUp))
          : site.use.role === 'release' && isPresenceAt(effect, textOf(flag), true),
      ),
    )
    .filter((effect) => !isOfLock(effect))
    .map((at) => ({ at, name: textOf(flag) }));
}
