/** Tells the engine which object builds a key where a run does not know the receiver, as in `this.keys.orderKey(id)`. */
import { dirname, relative } from 'node:path';
import type { Owner } from 'lockproof-engine';
import { RECEIVERS } from '../../semantic/reach.ts';
import { targetOf } from '../../semantic/resolution/definitions.ts';
import { fileOf, findFile } from '../../semantic/sources.ts';
import { findSoleBuilder } from '../../semantic/strings/builders.ts';
import { classOf } from '../../semantic/syntax/ast.ts';
import type { CallExpression } from '../../support/types.ts';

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
