/** An importer reads few of a CommonJS module's exports, so each is evaluated on first read, as those of an ES module are. */
import { isFunction, type Node } from '../syntax.ts';
import { defineMember, keyName } from './classes.ts';
import type { Module } from './module.ts';
import { defineLazily } from './services.ts';
import { functionValue } from './statements.ts';
import { addedExportIn, listedExportsIn } from './top-level.ts';
import { plainObject, UNDEFINED, type Instance } from './values.ts';

/** @returns false if the statement has to run as it is written */
export function exportLazily(module: Module, statement: Node): boolean {
  const holder = module.scope.names.get('module');
  if (holder?.kind !== 'object') return false;

  const listed = listedExportsIn(statement);
  if (listed) {
    const exports = plainObject(`${module.tag}module.exports`);
    for (const { key, value, kind } of listed) {
      // A function with a name of its own needs a scope that binds it.
      const fn =
        isFunction(value) && (value.id ? module.evaluate(value) : functionValue(value, module.scope));
      if (fn && fn.kind === 'function') defineMember(exports.properties, keyName(key), fn, kind);
      else defineExport(module, exports, keyName(key), value);
    }
    holder.properties.set('exports', exports);
    return true;
  }

  const added = addedExportIn(statement);
  if (!added) return false;
  const exports = (added.target.type === 'Identifier' ? module.scope.names : holder.properties).get(
    'exports',
  );
  // A second value for one name may be built from the first.
  if (exports?.kind !== 'object' || exports.proto || exports.properties.has(added.name)) return false;
  defineExport(module, exports, added.name, added.value);
  return true;
}

function defineExport(module: Module, exports: Instance, name: string, value: Node): void {
  defineLazily(
    exports,
    name,
    () => module.loadOnce(`${module.path}@${value.range[0]}`, () => module.evaluate(value)) ?? UNDEFINED,
  );
}
