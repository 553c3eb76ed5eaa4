/** Tells the engine which object builds a key where a run does not know the receiver, as in `this.keys.orderKey(id)`. */
import { dirname, relative } from 'node:path';
import type { Owner } from 'lockproof-engine';
import { RECEIVERS } from '../../semantic/reach.js';
import { targetOf } from '../../semantic/resolution/definitions.js';
import { fileOf, findFile } from '../../semantic/sources.js';
import { findSoleBuilder } from '../../semantic/strings/builders.js';
import { classOf } from '../../semantic/syntax/ast.js';
import type { CallExpression } from '../../support/types.js';

export function findKeyBuilder(call: CallExpression): Owner | null {
  const home = findFile(call)?.path;
  const fn = home && (targetOf(call.callee, RECEIVERS) ?? findSoleBuilder(call));
  if (!home || !fn) return null;
  const { path } = fileOf(fn);
  return {
    source: path === home ? null : `./${relative(dirname(home), path)}`,
    name: fn.parent.type === 'Property' ? null : (classOf(fn)?.id?.name ?? null),
  };
}
