/** The commands behind the defects that a token removes. */
import { meetsKey } from '../../explore/commands.ts';
import { isTokenDefect } from '../../knowledge/defects.ts';
import type { Command } from '../../models/redis/server.ts';
import type { Sighting } from './findings.ts';

export const isBlindDefect = (defect: string): boolean => defect === 'blindDelete' || defect === 'blindRenew';

/** The acquire that stores a wrong value, or the commands that are blind. Empty for any other defect. */
export function listFaultyCommands({
  defect,
  site,
  keyState,
  baselineTrace,
  faultTrace,
}: Sighting): Command[] {
  if (isTokenDefect(defect)) return [keyState.acquire];
  return (isBlindDefect(defect) ? (faultTrace ?? baselineTrace).commands : []).filter(
    (command) => command.callStack.includes(site) && meetsKey(command, keyState),
  );
}
