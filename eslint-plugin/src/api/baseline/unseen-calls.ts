/**
 * An entry of 0.6.0 or earlier lists only the calls that its release has followed, and unchanged code has to pass although runs now
 * follow more. They have gained on indirect ways to a command: through a `new Promise`, a function that a package has made, or a
 * package that gets the acquire's reply, as in `to(lock(key))`. The entry cannot tell an old lock of that kind from a new one, so it
 * accepts both.
 */
import { roleOf } from 'lockproof-engine';
import { calledName } from 'lockproof-engine/syntax';
import { findNode } from '../../project/helpers/uses.ts';
import type { Model } from '../../project/interfaces.ts';
import { idOfNode } from '../../project/verdict/caller-runs.ts';
import { callsByName } from '../../semantic/redis/file.ts';
import { targetOf } from '../../semantic/resolution/definitions.ts';
import { importOf } from '../../semantic/resolution/values.ts';
import { calledOn, isCallOf } from '../../semantic/syntax/ast.ts';
import { fileOf, trySearch } from '../../semantic/sources.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import type { Node, Program, Span } from '../../support/types.ts';
import { isScript } from '../../workspace/languages.ts';
import type { Caller } from './callers.ts';
import type { HelperCall } from '../../project/records/index.ts';
import { isInvocation } from '../../semantic/syntax/functions.ts';

/** Names the indirect way of a call, by its kind or by its package. Null for a direct call. */
function findIndirectWay(model: Model, call: Node): string | null {
  if (call.type !== 'CallExpression') return call.type;
  const forwarder = [call, call.callee].find((each) => isCallOf(each, ['apply', 'bind', 'call']));
  const forwarded = forwarder?.type === 'CallExpression' ? calledOn(forwarder) : null;
  if (!trySearch(() => targetOf(call.callee) ?? (forwarded && targetOf(forwarded))))
    return 'unknown function';
  const wrapper = isInvocation(call.parent) ? importOf(call.parent.callee) : null;
  return wrapper && !releasesLock(model, call) ? wrapper.module : null;
}

/** No run needs the result of `withLock(…)` or `unlock(key)` to follow the lock. */
const releasesLock = (model: Model, call: Node): boolean =>
  !!model
    .open(fileOf(call).path)
    ?.locks()
    .commands.some(
      ({ command, effect }) =>
        roleOf(command, effect) === 'release' && command.callStack.map(idOfNode).includes(idOfNode(call)),
    );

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
  const hasRecordedTwin = (call: Node, way: string): boolean =>
    recorded.some(({ file, within }) => {
      const program = programOf(file);
      const twins =
        program && call.type === 'CallExpression' ? callsByName(program).get(calledName(call)) : [];
      return twins?.some(
        (twin) => (placeOf(twin).names[0] ?? null) === within && findIndirectWay(model, twin) === way,
      );
    });
  const inHelpers = recorded.length > 0 ? [] : lock.flatMap(({ reaches }) => reaches.slice(1));
  return [...lock, ...inHelpers].flatMap(nodeAt).some((call) => {
    const way = findIndirectWay(model, call);
    return way !== null && !hasRecordedTwin(call, way);
  });
}
