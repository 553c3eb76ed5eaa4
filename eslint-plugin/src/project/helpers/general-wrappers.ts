/** A general wrapper such as `setNx(key, value)` has no key of its own. If all its callers are known, their records stand for it. */
import { blameSite } from 'lockproof-engine';
import { commandSpec } from 'lockproof-engine/commands';
import type { FileLock, Locks } from '../../locks/index.ts';
import { commandName } from '../../semantic/redis/commands.ts';
import { findFile, spanOf } from '../../semantic/sources.ts';
import { functionsAround } from '../../semantic/syntax/ast.ts';
import { calledAs } from '../../semantic/syntax/place.ts';
import type { Node, Span } from '../../support/types.ts';
import { attemptOr } from '../../workspace/errors.ts';
import { stored } from '../../workspace/stored.ts';
import { modelOf } from '../cache/source-file.ts';
import type { Model, OpenFile } from '../interfaces.ts';
import { usesOf } from './uses.ts';

export function withoutGeneralWrappers(file: OpenFile, locks: Locks): Locks {
  if (file.language || !file.settings.imports) return locks;
  const undecided = locks.undecided.filter((lock) => !isJudgedAtCallers(file, lock, locks));
  return undecided.length === locks.undecided.length ? locks : { ...locks, undecided };
}

function isJudgedAtCallers(file: OpenFile, { acquire }: FileLock, { analysis }: Locks): boolean {
  const wrapper = acquire && functionsAround(acquire.call).find(calledAs);
  // A wrapper that adds a namespace to its keys is known by its name.
  if (!wrapper || (acquire.pattern !== null && !commandSpec(commandName(calledAs(wrapper) ?? ''))))
    return false;
  const { uses, isComplete } = usesOf(wrapper);
  // An undecided caller in the wrapper's own file shares this record, and has no other.
  const undecided = analysis.undecidedCalls.map(spanOf);
  const isJudged = (use: Span): boolean => {
    const isUse = ({ path, range }: Span): boolean => path === use.path && range.join() === use.range.join();
    return (
      file.project.isChecked(use.path) &&
      !undecided.some(isUse) &&
      listKeyPassers(modelOf(file), use.path).some(isUse)
    );
  };
  return isComplete && uses.length > 0 && uses.every(isJudged);
}

/** The calls of a file through which a run has sent a command whose defects this file reports. Those of a lock helper are its own. */
const listKeyPassers = stored('key passers', (model: Model, path: string): Span[] => {
  const file = model.files.mayContainLock(path) ? model.open(path) : null;
  const isOwn = (node: Node): boolean => findFile(node)?.path === path;
  return attemptOr([], () => file?.localLocks().commands ?? [])
    .filter(({ command, effect }) => isOwn(blameSite(command, effect.key)))
    .flatMap(({ command }) => command.callStack.slice(1).filter(isOwn))
    .map(spanOf);
});
