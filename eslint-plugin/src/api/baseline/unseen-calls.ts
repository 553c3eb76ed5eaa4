/**
 * An entry of 0.6.0 or earlier lists only the calls that its release has followed, and unchanged code has to pass although runs now
 * follow more. They have gained on indirect ways to a command: through a `new Promise`, a wrapper as in `to(lock(key))`, or a function
 * that a package has made. The entry cannot tell an old lock of that kind from a new one, so it accepts both.
 */
import { calledName } from 'lockproof-engine/syntax';
import { findNode } from '../../project/helpers/uses.js';
import type { Model } from '../../project/interfaces.js';
import { callsByName } from '../../semantic/redis/file.js';
import { targetOf } from '../../semantic/resolution/definitions.js';
import { trySearch } from '../../semantic/sources.js';
import { placeOf } from '../../semantic/syntax/place.js';
import type { Node, Program, Span } from '../../support/types.js';
import { isScript } from '../../workspace/languages.js';
import type { Caller } from './callers.js';
import type { HelperCall } from '../../project/records/index.js';
import { isInvocation } from '../../semantic/syntax/functions.js';

const isIndirect = (call: Node): boolean =>
  call.type !== 'CallExpression' || isInvocation(call.parent) || !trySearch(() => targetOf(call.callee));

/**
 * True for a lock with such a way, unless a recorded caller shows that the release could follow it.
 * @param lock its calls of the helpers
 * @param recorded the callers outside the helpers' file
 */
export function mayHaveBeenUnseen(
  model: Model,
  lock: readonly HelperCall[],
  recorded: readonly Caller[],
): boolean {
  const programOf = (path: string): Program | undefined =>
    isScript(path) && model.workspace.store.isFile(path) ? model.parseModule(path)?.program : undefined;
  const nodeAt = ({ path, range }: Span): Node | [] => {
    const program = programOf(path);
    return program ? findNode(program, range) : [];
  };
  const hasRecordedTwin = (call: Node): boolean =>
    recorded.some(({ file, within }) => {
      const program = programOf(file);
      const twins =
        program && call.type === 'CallExpression' ? callsByName(program).get(calledName(call)) : [];
      return twins?.some((twin) => (placeOf(twin).names[0] ?? null) === within && isIndirect(twin));
    });
  const inHelpers = recorded.length > 0 ? [] : lock.flatMap(({ reaches }) => reaches.slice(1));
  return [...lock, ...inHelpers].flatMap(nodeAt).some((call) => isIndirect(call) && !hasRecordedTwin(call));
}
