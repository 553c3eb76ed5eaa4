/** Parsing and standalone analysis of Redis scripts. */
export { rangeOf, type lua } from './ast.ts';
export { holeName, parseLua } from './parse.ts';
export { analyzeScript, type ScriptEffect } from './standalone/analyze.ts';
export { effectName, findUnguardedLockEffects, isBuilt, keyName } from './standalone/findings.ts';
export { deletesBlindly } from './standalone/blind-delete.ts';
export { outlineScript } from './standalone/outline.ts';

export type { ScriptError } from './interpreter/errors.ts';
