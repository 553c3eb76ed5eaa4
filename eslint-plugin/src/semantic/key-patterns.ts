/** Evaluates key expressions from syntax alone, so that code on no analysed path can be checked for uses of a key. */
import { addTo } from '../support/groups.js';
import { calledOn, calleeName, unwrap } from './ast.js';
import { walk } from '../support/walk.js';
import { functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { importOf, soleValueOf } from './values.js';
import type { CallExpression, Node, SourceCode } from '../support/types.js';
import { targetOf } from './definitions.js';
import { asParameter, resultsOf } from './functions.js';
import { FILE } from './reach.js';

const ANY = '*';
const MAX_DEPTH = 10;
const MAX_KEY_LENGTH = 200;

/** Returns the pattern of a constant or key builder that another file defines, or null. */
export type ImportedKeys = (name: string) => string | null;

/** Returns a function from an expression to its key pattern, with `*` for each unknown part. */
export function createKeyEvaluator(imported: ImportedKeys): (node: Node) => string {
  const patterns = new Map<Node, string>();
  let depth = 0;

  function evaluate(node: Node | null | undefined): string {
    if (!node || depth > MAX_DEPTH) return ANY;
    let pattern = patterns.get(node);
    if (pattern === undefined) {
      depth++;
      pattern = evaluateUncached(unwrap(node)).slice(0, MAX_KEY_LENGTH).replaceAll(/\*+/g, ANY);
      depth--;
      patterns.set(node, pattern);
    }
    return pattern;
  }

  function evaluateUncached(node: Node): string {
    switch (node.type) {
      case 'Literal':
        return typeof node.value === 'string' ? node.value.replaceAll(/%[sdv]/g, ANY) : ANY;
      case 'TemplateLiteral':
        return node.quasis
          .map(
            ({ value }, index) =>
              (index > 0 ? evaluate(node.expressions[index - 1]) : '') + (value.cooked ?? ''),
          )
          .join('');
      case 'BinaryExpression':
        return node.operator === '+' ? evaluate(node.left) + evaluate(node.right) : ANY;
      case 'Identifier':
      case 'MemberExpression':
        return evaluateName(node);
      case 'CallExpression':
        return evaluateCall(node);
      default:
        return isFunction(node) ? evaluate(resultsOf(node).length === 1 ? resultsOf(node)[0] : null) : ANY;
    }
  }

  function evaluateName(node: Node): string {
    const value = soleValueOf(node);
    if (value) return evaluate(value);
    if (asParameter(node)) return ANY;
    const name = importOf(node)?.member.split('.').at(-1);
    return imported(name ?? '') ?? imported(propertyName(node) ?? '') ?? ANY;
  }

  function evaluateCall(call: CallExpression): string {
    const [name, receiver, [first]] = [calleeName(call), calledOn(call), call.arguments];
    if (name === 'join' && receiver?.type === 'ArrayExpression')
      return receiver.elements.map(evaluate).join(first ? evaluate(first) : ',');
    if (name === 'format' || name === 'map') return evaluate(first);
    return evaluate(targetOf(call.callee, FILE) ?? call.callee);
  }

  return evaluate;
}

/** The constants, properties and functions outside function bodies that yield a string, by name. */
export function listKeyDefinitions(sourceCode: SourceCode, imported: ImportedKeys): Map<string, string[]> {
  const evaluate = createKeyEvaluator(imported);
  const definitions = new Map<string, string[]>();
  walk(sourceCode.ast, sourceCode.visitorKeys, (node) => {
    const [name, value] = readDefinition(node);
    const pattern = name && value ? evaluate(value) : ANY;
    if (name && /\w/.test(pattern)) addTo(definitions, name, pattern);
    return !isFunction(node);
  });
  return definitions;
}

function readDefinition(node: Node): [name?: string | null, value?: Node | null | undefined] {
  switch (node.type) {
    case 'VariableDeclarator':
      return [propertyName(node.id), node.init];
    case 'TSEnumMember':
      return [propertyName(node.id), node.initializer];
    case 'AssignmentExpression':
      return [propertyName(node.left), node.right];
    case 'Property':
    case 'PropertyDefinition':
    case 'MethodDefinition':
      return [propertyName(node), node.value];
    case 'FunctionDeclaration':
      return [functionName(node), node];
    default:
      return [];
  }
}
