/**
 * Records what a script does with a key that its own request holds: what it compares, and that it failed to release it. The
 * interpreter lets a comparison with an unknown value succeed for the holder, so a run alone would miss a wrong token.
 * `checkers/releases/` compares these records with the stored value as text.
 */
import { derivesFrom, type Value } from '../../interpreter/values.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { isOwnerName, isPartyName } from '../../knowledge/vocabulary.ts';
import { analyzeScript } from '../../lua/standalone/analyze.ts';
import type { Command, Effect, KeyState, Server } from './server.ts';

const listOwnReads = (server: Server, command: Command): (Effect & { keyState: KeyState })[] =>
  command.effects.flatMap(({ keyState, ...effect }) =>
    effect.kind === 'read' && keyState && server.showsOwnValue(command, keyState)
      ? { ...effect, keyState }
      : [],
  );

/** Records a comparison if one side is the value that the script has read from such a key, or is decoded from it. */
export function noteOwnerCheck(server: Server, command: Command, left: Value, right: Value): void {
  for (const { keyState } of listOwnReads(server, command)) {
    const { value } = keyState;
    const isPart = (side: Value): boolean =>
      side.kind === 'constant'
        ? isOwnerField(side, value)
        : derivesFrom(value, side) || derivesFrom(side, value);
    const stored = [left, right].find(({ id }) => id === value.id) ?? [left, right].find(isPart);
    if (stored) command.ownerChecks.push({ keyState, stored, offered: stored === left ? right : left });
  }
}

/** True for the `'web'` of a stored `{ owner: 'web', since }`. Another fixed field, such as a state, is no owner id. */
function isOwnerField(part: Value, stored: Value): boolean {
  const [record] = stored.kind === 'unknown' ? stored.from : [];
  return (
    record?.kind === 'object' &&
    [...record.properties].some(([name, field]) => field === part && (isPartyName(name) || isOwnerName(name)))
  );
}

/** A script that can only delete is a release even if it never gets past its comparison. Without a `miss`, it would count as a read. */
export function noteFailedRelease(server: Server, command: Command): void {
  const [read] = listOwnReads(server, command);
  if (!read || command.script === undefined || command.effects.some(({ kind }) => kind !== 'read')) return;
  const { effects, acquisitions } = analyzeScript(command.script);
  const [first] = effects;
  const onlyDeletes = effects.every((effect) => commandSpec(effect.command.toLowerCase())?.kind === 'delete');
  if (first && onlyDeletes && acquisitions.length === 0)
    command.effects.push({ ...read, kind: 'miss', attempted: 'delete', range: first.range });
}
