/** Finds the locks that a run only passes through: a callee acquires, works and releases, and its caller has no part in that. */
import type { Activation } from '../interpreter/scope.js';
import type { KeyState } from '../models/redis/server.js';
import { callStack, hasEffect, usesOf } from './key-context.js';
import { scanOf } from './prescan/scanned-files.js';
import type { Trace } from './trace.js';

/** The innermost call of a critical section that sends every command on a key, its release among them. */
export function findSectionCall(trace: Trace, keyState: KeyState): Activation | undefined {
  const uses = usesOf(trace, keyState);
  if (!uses.some((use) => hasEffect(use, 'delete'))) return undefined;
  return callStack(keyState.acquire).find(
    (call) => isSection(call) && uses.every(({ command }) => callStack(command).includes(call)),
  );
}

function isSection({ fn, module }: Activation): boolean {
  const { criticalSections, helpers } = scanOf(module);
  return !!fn && criticalSections.has(fn) && !helpers.some(({ node }) => node === fn);
}
