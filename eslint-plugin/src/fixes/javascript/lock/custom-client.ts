/**
 * Finds settings under which a client treats a script otherwise than the command that it replaces. They are searched for in the
 * whole project, because they may reach the client through any options object, or apply to all clients.
 */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { calleeName, stringValue } from '../../../semantic/ast.js';
import { nodesIn, searchPrograms, textOf } from '../../../semantic/sources.js';
import type { Node } from '../../../support/types.js';

/** By a word that its file contains. */
const SETTINGS: Readonly<Record<string, (node: Node) => boolean>> = {
  // With these two, a script that fails replies '0', which is truthy.
  stringNumbers: (node) =>
    node.type === 'Property' &&
    propertyName(node) === 'stringNumbers' &&
    textOf(node.value) !== 'false' &&
    !isFunction(node.value),
  RESP_TYPES: (node) => node.type === 'Property' && node.computed && propertyName(node.key) === 'NUMBER',
  // SET encodes the token, and EVAL does not.
  setArgumentTransformer: (node) =>
    node.type === 'CallExpression' &&
    calleeName(node) === 'setArgumentTransformer' &&
    /^(?:p?set(?:nx|ex)?)?$/.test(stringValue(node.arguments[0]) ?? ''),
};

export const findCustomSetting = (from: Node): Node | undefined =>
  Object.entries(SETTINGS).flatMap(([word, isSetting]) =>
    searchPrograms(from, word).flatMap(nodesIn).filter(isSetting),
  )[0];
