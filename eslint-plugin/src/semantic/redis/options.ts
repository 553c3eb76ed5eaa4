/** The options of a SET call, in the spelling of any client: positional words, an object, an array. */
import { contains, propertyName } from 'lockproof-engine/syntax';
import { keywordOfChoice, SET_OPTIONS, type Spelling } from 'lockproof-engine/clients';
import { defineScan } from 'lockproof-engine/scans';
import type { Node, TSESTree } from '../../support/types.ts';
import {
  calleeName,
  isCallback,
  isWriteTarget,
  objectProperty,
  propertyValue,
  stringValue,
  unwrap,
} from '../syntax/ast.ts';
import { nodesIn, sourceOf, textOf } from '../sources.ts';
import { resolve } from '../resolution/values.ts';
import { bindingOf, gainsElements, readsOfName } from '../syntax/variables.ts';
import { bounded } from '../budget.ts';

type Unit = 's' | 'ms' | 'unix';

export interface SetOptions {
  nx: boolean;
  xx: boolean;
  get: boolean;
  ttl: { node: Node; unit: Unit } | null;
  /** True if a part is opaque, conditional or changed by other code, such as `...options` of a parameter, or is an option that the other fields do not describe. */
  hidden: boolean;
  spelling: Spelling | 'none';
}

export const NO_OPTIONS: SetOptions = {
  nx: false,
  xx: false,
  get: false,
  ttl: null,
  hidden: false,
  spelling: 'none',
};

const UNITS: Readonly<Record<string, Unit>> = { EX: 's', PX: 'ms', EXAT: 'unix', PXAT: 'unix' };

const FLAGS: Readonly<Record<string, 'get' | 'nx' | 'xx'>> = { GET: 'get', NX: 'nx', XX: 'xx' };

const TIME_UNITS: Readonly<Record<string, Unit>> = { Seconds: 's', Milliseconds: 'ms' };

export function readSetOptions(args: readonly Node[]): SetOptions {
  const hidden = args.some(
    (arg) => arg.type === 'SpreadElement' && gainsElements(bindingOf(unwrap(arg.argument))),
  );
  const options = { ...NO_OPTIONS, hidden };
  const words = args.flatMap((arg) => listed(arg)).values();
  for (const written of words) {
    const word = resolve(written);
    const text = stringValue(word)?.toUpperCase();
    const unit = text === undefined ? undefined : UNITS[text];
    const flag = FLAGS[text ?? ''];
    if (unit) {
      const amount = words.next();
      if (!amount.done) options.ttl = { node: amount.value, unit };
    } else if (flag) options[flag] = true;
    else if (word.type === 'ObjectExpression') readObject(written, word, options);
    else if (text !== 'KEEPTTL' && !isCallback(word)) options.hidden = true;
    if (text !== undefined && options.spelling === 'none') options.spelling = 'positional';
  }
  return options;
}

/** The elements of an array, also of a spread one; any other argument by itself. */
function listed(arg: Node): Node[] {
  const node = arg.type === 'SpreadElement' ? resolve(arg.argument) : unwrap(arg);
  return node.type === 'ArrayExpression' ? node.elements.filter((e) => e !== null) : [arg];
}

/** A flag that is not a literal counts as set, but may be off. */
function readFlag(value: Node, options: SetOptions): boolean {
  const flag = resolve(value);
  options.hidden ||= flag.type !== 'Literal';
  return flag.type !== 'Literal' || Boolean(flag.value);
}

/** @param written the object itself, or the name that stands for it */
function readObject(written: Node, object: TSESTree.ObjectExpression, options: SetOptions): void {
  for (const property of object.properties) {
    const name = propertyName(property);
    if (property.type === 'SpreadElement') readSpread(property.argument, options);
    else if (name === null) options.hidden = true;
    else readProperty(name, property.value, options);
  }
  options.hidden ||= unwrap(written) !== object && (isHandedOut(written) || isChangedInFile(unwrap(written)));
  // Code for several versions spells an option in each one's way.
  const flags = [...SET_OPTIONS].filter(
    ([name, option]) =>
      (option.kind === 'flag' ? option.keyword === 'NX' : option.kind === 'condition') &&
      objectProperty(object, name),
  );
  if (flags.length > 1) options.spelling = 'none';
}

/** True for a variable that other code can reach: one that is exported or stored. */
function isHandedOut(name: Node): boolean {
  const variable = bindingOf(unwrap(name));
  const isExported = variable?.defs[0]?.parent?.parent.type === 'ExportNamedDeclaration';
  const isStored = ({ parent }: Node): boolean =>
    /^(?:Property|ExportSpecifier|ExportDefaultDeclaration|AssignmentExpression)$/.test(parent?.type ?? '');
  return isExported || readsOfName(name).some(isStored);
}

/** True if the file assigns or deletes a property of the object with this name. */
const isChangedInFile = (name: Node): boolean => changedObjectsIn(sourceOf(name).ast).has(textOf(name));

const changedObjectsIn = defineScan('changed objects', (program: Node) => {
  const objects = nodesIn(program).flatMap((node): Node | [] => {
    if (node.type === 'CallExpression')
      return (calleeName(node) === 'assign' ? node.arguments[0] : null) ?? [];
    return node.type === 'MemberExpression' && isWriteTarget(node) ? node.object : [];
  });
  return new Set(objects.map((object) => textOf(unwrap(object))));
});

function readProperty(name: string, value: Node, options: SetOptions): void {
  const option = SET_OPTIONS.get(name);
  switch (option?.kind) {
    case 'flag': {
      const flag = FLAGS[option.keyword];
      if (flag) options[flag] = readFlag(value, options);
      if (flag === 'nx') options.spelling = option.spelling;
      break;
    }
    case 'amount':
      options.ttl = { node: value, unit: UNITS[option.keyword] ?? 'ms' };
      if (options.spelling === 'none') options.spelling = option.spelling;
      break;
    case 'condition': {
      const flag = FLAGS[keywordOfChoice(stringValue(value) ?? '') ?? ''];
      if (flag) options[flag] = true;
      else options.hidden = true;
      options.spelling = option.spelling;
      break;
    }
    case 'expiry':
      readExpiration(resolve(value), options);
      break;
    case 'ignored':
      break;
    default:
      options.hidden = true;
  }
}

const readSpread = bounded((argument: Node, options: SetOptions): void => {
  const node = resolve(argument);
  const parts = node.type === 'ConditionalExpression' ? [node.consequent, node.alternate] : [node];
  // After `options = { ...options, NX: true }`, the name leads back to the literal around it.
  const isCyclic = node !== unwrap(argument) && contains(node, argument);
  options.hidden ||= isCyclic || node.type !== 'ObjectExpression';
  for (const part of isCyclic ? [] : parts) {
    const inner = unwrap(part);
    if (inner.type === 'ObjectExpression') readObject(argument, inner, options);
    else if (inner.type === 'LogicalExpression') readSpread(inner.right, options);
  }
});

/** `{ type: 'PX', value: n }` of node-redis 5 and `{ type: TimeUnit.Milliseconds, count: n }` of GLIDE. */
function readExpiration(node: Node, options: SetOptions): void {
  const type = propertyValue(node, 'type');
  const value = propertyValue(node, 'value') ?? propertyValue(node, 'count');
  const unit =
    type && (UNITS[stringValue(resolve(type))?.toUpperCase() ?? ''] ?? TIME_UNITS[propertyName(type) ?? '']);
  if (value && unit) options.ttl = { node: value, unit };
  else options.hidden = true;
}
