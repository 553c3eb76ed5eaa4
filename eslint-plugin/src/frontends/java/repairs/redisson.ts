/** `forceUnlock()` deletes the lock of whoever has it, `unlock()` only that of its thread. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Repair } from '../../../fixes/repair.js';
import { callAt, put } from '../../repairs/places.js';
import { field } from '../../syntax.js';
import type { FixContext } from '../../traits.js';

export function unlockOwn(root: Syntax, { finding }: FixContext): Repair[] {
  const call = callAt(root, finding.site);
  const name = call && field(call, 'name');
  // `unlock()` answers nothing.
  if (name?.text !== 'forceUnlock' || call?.parent?.type !== 'expression_statement') return [];
  return [{ title: 'releaseByToken', edits: [put(name, 'unlock')], safe: false, runtimeFound: true }];
}
