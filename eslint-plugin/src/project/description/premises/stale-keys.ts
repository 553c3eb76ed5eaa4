/** A SET whose options the client ignored has stored keys without a TTL. Once it has NX, such a key refuses every request for ever. */
import { isInFinally } from 'lockproof-engine/syntax';
import { foreignScriptCall, mismatchOf } from '../../../locks/dialects.ts';
import { fileOf } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import type { OpenFile } from '../../interfaces.ts';
import { holdsOnEveryPath, isAcquire, type Site } from '../sites/index.ts';
import { searchSites } from '../sites/origins.ts';
import type { Objection } from './objection.ts';

/** The sites of the locks that have this command. */
const listSitesBeside = (file: OpenFile, command: Node): Site[] =>
  file
    .locks()
    .locks.filter(({ commands }) => commands.some((one) => one.command.site === command))
    .flatMap((lock) => searchSites(file, lock));

/** The acquires of a command's lock whose TTL the client ignores. */
export const listSetsWithoutTtl = (file: OpenFile, command: Node): Node[] =>
  listSitesBeside(file, command)
    .filter(isAcquire)
    .map(({ use }) => use.command)
    .filter((set) => {
      const home = file.open(fileOf(set.call).path);
      return home && mismatchOf(home.path, set, home.locks())?.dropsTtl;
    })
    .map(({ call }) => call);

/** Objects unless every request that sends this SET has deleted its key in a `finally`, by a command that the client can read. */
export function listStaleKeys(file: OpenFile, set: Node): Objection[] {
  const removesKey = ({ use: { role, command }, call }: Site): boolean => {
    const home = file.open(fileOf(command.call).path);
    return (
      role === 'release' &&
      isInFinally(call) &&
      !!home &&
      !foreignScriptCall(home.path, command, home.locks())
    );
  };
  const isReleased = (acquire: Site): boolean =>
    holdsOnEveryPath(acquire, ({ partners }) => partners.some(removesKey) || null);
  const acquires = listSitesBeside(file, set).filter(({ use }) => use.command.call === set);
  return acquires.length > 0 && acquires.every(isReleased) ? [] : [{ at: set }];
}
