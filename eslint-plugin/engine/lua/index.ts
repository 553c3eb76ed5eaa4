/** Parsing and standalone analysis of Redis scripts. */
export { rangeOf, type lua } from './ast.js';
export { holeName, parseLua } from './parse.js';
export { analyzeScript, type ScriptEffect } from './standalone/analyze.js';
export { effectName, findUnguardedLockEffects, isBuilt, keyName } from './standalone/findings.js';
export { deletesBlindly } from './standalone/blind-delete.js';
export { outlineScript } from './standalone/outline.js';

export type { ScriptError } from './interpreter/errors.js';
