/** Finds the function behind a call in a string. Where it finds none, the string has a hole, which may be any text. */
import { covers } from 'lockproof-engine/key-patterns';
import { defineScan } from 'lockproof-engine/scans';
import {
  functionName,
  isFunction,
  literalTextOf,
  propertyName,
  type FunctionNode,
} from 'lockproof-engine/syntax';
import { isKeyBuilderName } from 'lockproof-engine/vocabulary';
import { stored } from '../../workspace/stored.ts';
import { matching } from '../../workspace/text-facts.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import { calledOn, calleeName, rootOf, stringValue, unwrap } from '../syntax/ast.ts';
import { isEmptyValue, targetOf, valuesOf } from '../resolution/definitions.ts';
import { asParameter, resultsOf } from '../syntax/functions.ts';
import { IMPORTS, PROJECT, WITHOUT_CALLERS } from '../reach.ts';
import { isEverydayName } from '../everyday-names.ts';
import { nodesIn, openProgram, projectOf, type Sources } from '../sources.ts';
import { qualifiedNameOf } from '../effects/built-ins.ts';
import { isEquality, widenTest } from '../flow/reply-uses.ts';

export function builderOf(call: CallExpression, reach = PROJECT): FunctionNode | null {
  const skipsCallers = !!reach.callers && (isMethodOfPrimitive(call) || isSuppliedByManyFiles(call));
  const target = targetOf(call.callee, skipsCallers ? WITHOUT_CALLERS : reach);
  return target ?? (reach.searches ? findSoleBuilder(call) : null);
}

const MAX_DEFINING_FILES = 3;

/**
 * The method behind `settings.keys.orderLock(id)`, where the settings are loaded at run time. The receiver must not be a package's, and
 * every function of that name in the project must be an object literal's, and return a template. Where those differ, as in two deployments,
 * one has to cover the others: `order:*` is also true of `order:{*}`.
 */
export function findSoleBuilder(call: CallExpression): FunctionNode | null {
  const name = calledOn(call) && calleeName(call);
  if (!name || !isKeyBuilderName(name)) return null;
  if (valuesOf(call.callee, IMPORTS).some(({ kind }) => kind !== 'unknown')) return null;
  const definers = findDefiners(projectOf(call), name);
  const byFile = (definers.length > MAX_DEFINING_FILES ? [] : definers)
    .flatMap((path) => openProgram(call, path) ?? [])
    .map((program) => functionsNamed(program, name));
  const templates = byFile.flat().map(templateOf);
  const coversAll = (own: string | null): boolean =>
    !!own && templates.every((other) => !!other && covers(own, other));
  // The engine runs the first of a file.
  return byFile.flatMap(([first]) => first ?? []).find((fn) => coversAll(templateOf(fn))) ?? null;
}

const findDefiners = stored('definers of function', (project: Sources, name: string) => {
  const definition = String.raw`(?<![\w$])${RegExp.escape(name)}\s*(?:\([^()]*\)\s*[:{]|[:=]\s*(?:async|function|\(|\w+\s*=>))`;
  return project
    .codeContaining(name, matching(new RegExp(definition)))
    .filter((path) => !project.isTest(path));
});

const functionsNamed = defineScan('functions named', (program: Node, name) =>
  nodesIn(program)
    .filter(isFunction)
    .filter((fn) => functionName(fn) === name),
);

/** The literal parts of the template that a method of an object literal always returns. */
function templateOf(fn: FunctionNode): string | null {
  const [result, another] = fn.parent.type === 'Property' && !fn.async ? resultsOf(fn).map(unwrap) : [];
  return result?.type === 'TemplateLiteral' && !another ? result.quasis.map(literalTextOf).join('*') : null;
}

/** Every caller would be searched for the receiver of `name.trim()`. */
function isMethodOfPrimitive(call: CallExpression): boolean {
  const name = calleeName(call) ?? '';
  return !!calledOn(call) && name !== 'toString' && (name in String.prototype || name in Number.prototype);
}

/** True for `options.keyOf()` in a function that much of the project calls, each time with a function of its own. */
function isSuppliedByManyFiles(call: CallExpression): boolean {
  const fn = asParameter(rootOf(call.callee))?.fn;
  const name = fn && fn.parent.type !== 'MethodDefinition' && functionName(fn);
  return !!name && isEverydayName(projectOf(call), name);
}

/** True for a callback of `filter` that keeps every text but the empty one, such as `Boolean` or `(part) => part !== undefined`. */
export function dropsOnlyEmpty(callback: Node): boolean {
  const fn = targetOf(callback, WITHOUT_CALLERS);
  if (!fn) return qualifiedNameOf(callback) === 'Boolean';
  const keepsText = (test: Node): boolean => {
    if (test.type === 'LogicalExpression') return keepsText(test.left) && keepsText(test.right);
    if (isEquality(test) && (isEmptyValue(test.right) || stringValue(test.right) === ''))
      return test.operator.startsWith('!') && keepsText(test.left);
    return nodesIn(test).some((read) => {
      const parameter = asParameter(propertyName(read) === 'length' ? rootOf(read) : read);
      const { node, isPositive } = widenTest(read);
      return (
        parameter?.fn === fn && parameter.index === 0 && (read === test || (node === test && isPositive))
      );
    });
  };
  return resultsOf(fn).length === 1 && resultsOf(fn).every(keepsText);
}
