/** Reads the parameters of a user's function from its source. */
import { parseExpressionAt, type AssignmentProperty, type Expression, type Pattern } from 'acorn';
import { tryOrNull } from '../shared.ts';

export type Fn = (...args: never) => unknown;

export interface Declared {
  /** Without leading underscores. A parameter without a name gets its position, starting at 1. */
  readonly name: string;
  readonly optional: boolean;
  /** The properties of a destructured object; null for any other parameter. */
  readonly properties: readonly Declared[] | null;
}

/** For a class, returns the parameters of its own or inherited constructor. */
export function readSignature(fn: Fn): Declared[] {
  const source = Function.prototype.toString.call(fn);
  // A method is an expression only inside an object literal.
  const node = tryParse(`(${source})`) ?? tryParse(`({${source}})`);
  const parameters = node && findParameters(node);
  if (parameters) return parameters.map(describe);
  if (node?.type === 'ClassExpression' && node.superClass) {
    const parent = Object.getPrototypeOf(fn) as Fn;
    // Constructor functions such as EventEmitter take no lock settings.
    if (String(parent).startsWith('class')) return readSignature(parent);
  }
  // Native and bound functions have no source.
  return Array.from({ length: fn.length }, (_, index) => named(String(index + 1)));
}

/** The function is parsed outside its module and class, so `import.meta`, `super` and private names must be tolerated. */
const LENIENT = {
  ecmaVersion: 'latest',
  allowImportExportEverywhere: true,
  allowSuperOutsideMethod: true,
  checkPrivateFields: false,
} as const;

const tryParse = (code: string): Expression | null => tryOrNull(() => parseExpressionAt(code, 0, LENIENT));

function findParameters(node: Expression): Pattern[] | undefined {
  if (node.type === 'ObjectExpression') {
    const [method] = node.properties;
    return method?.type === 'Property' ? findParameters(method.value) : undefined;
  }
  if (node.type === 'ClassExpression') {
    return node.body.body
      .filter((member) => member.type === 'MethodDefinition')
      .find(({ kind }) => kind === 'constructor')?.value.params;
  }
  return 'params' in node ? node.params : undefined;
}

const named = (name: string): Declared => ({ name, optional: false, properties: null });

function describe(node: Pattern | AssignmentProperty, index: number): Declared {
  switch (node.type) {
    case 'Identifier':
      return named(node.name.replace(/^_+/, ''));
    case 'AssignmentPattern':
      return { ...describe(node.left, index), optional: true };
    case 'RestElement':
      return { ...describe(node.argument, index), optional: true };
    case 'ObjectPattern':
      return { ...named(String(index + 1)), properties: node.properties.map(describe) };
    case 'Property': {
      const { key, value } = node;
      const name =
        key.type === 'Identifier' ? key.name : String(key.type === 'Literal' ? key.value : index + 1);
      return { ...describe(value, index), name };
    }
    default:
      return named(String(index + 1));
  }
}
