/**
 * The model of Redis reads the options of SET in every client's spelling. This finds an acquire whose own client may not read them
 * so, because of its version, because it has no such option, or because the project has another client than the spelling suggests.
 * That lock must not pass.
 */
import type { Command } from 'lockproof-engine';
import {
  CLIENT_LIBRARIES,
  dialectOf,
  libraryOfPackage,
  SET_OPTIONS,
  spellingsOf,
  STORES,
  type ClientLibrary,
  type Spelling,
} from 'lockproof-engine/clients';
import { isFunction } from 'lockproof-engine/syntax';
import type { Node } from '../support/types.ts';
import { calledOn, calleeName } from '../semantic/syntax/ast.ts';
import { PROJECT } from '../semantic/reach.ts';
import {
  carrierNamed,
  libraryOfCarrier,
  listInstalledCarriers,
  listInstalledLibraries,
} from '../semantic/redis/carriers.ts';
import { libraryOf } from '../semantic/redis/clients.ts';
import { valuesOf } from '../semantic/resolution/definitions.ts';
import { findFile, importsReach } from '../semantic/sources.ts';
import { nodeRedisMajor } from './dialects.ts';

type Argument = Command['written'][number];

/** The gap, if there is one. */
export function findUnsureOptions(command: Command): 'clientUnsure' | 'optionsUnsure' | null {
  const { site, written, client, library: sender } = command;
  const file = findFile(site);
  const receiver = site.type === 'CallExpression' && calleeName(site) === 'set' && calledOn(site);
  if (!receiver || sender || !file || file.traits.language) return null;
  const [first] = written.slice(2).flatMap((one) => (one.kind === 'list' ? one.items : one));
  if (first?.kind !== 'object' && first?.kind !== 'constant') return null;
  const isReadIn = (spellings: readonly Spelling[]): boolean =>
    first.kind === 'object' ? readsObject(first, spellings) : spellings.includes('positional');
  const isReadByOneOf = (libraries: readonly ClientLibrary[]): boolean =>
    libraries.some((one) => isReadIn(dialectOf(one).spellings ?? []));

  const origins = listOrigins(receiver, command);
  const carried = listCarriedLibraries(origins, file.path);
  if (carried && !isReadByOneOf(carried)) return 'clientUnsure';
  // The traced client does not tell whether it was made in a legacy mode, which takes words.
  const traced = first.kind === 'object' ? libraryOfPackage(client ?? '') : null;
  const library = libraryOf(receiver, importsReach(site)) ?? traced;
  // Without a version, a callback shows that a client of node-redis is an old one.
  const major = nodeRedisMajor(file.path) ?? (site.arguments.some(isFunction) ? 3 : 4);
  const spellings = spellingsOf(library, major);
  if (spellings.length > 0) return isReadIn(spellings) ? null : 'optionsUnsure';

  // Options that no library reads are those of a wrapper.
  if (client || origins.length > 0 || !isReadByOneOf(CLIENT_LIBRARIES)) return null;
  const installed = listInstalledLibraries(file.path).filter((one) => dialectOf(one).spellings?.length);
  const isOldNodeRedis = installed.includes('node-redis') && isReadIn(spellingsOf('node-redis', major));
  if (installed.length === 0 || isOldNodeRedis || isReadByOneOf(installed)) return null;
  // The project's own adapter may translate any spelling.
  return valuesOf(receiver, PROJECT).every(({ kind }) => kind === 'unknown') ? 'clientUnsure' : null;
}

/** The packages that a client comes from, by its definitions and by the run. */
function listOrigins(receiver: Node, { receiver: value }: Command): string[] {
  const defined = valuesOf(receiver, importsReach(receiver)).flatMap((one) =>
    one.kind === 'package' ? one.name : [],
  );
  return value?.kind === 'unknown' && value.module ? [...defined, value.module] : defined;
}

/** The libraries that a client from these packages may belong to. A store gets its client from an installed one. Null if they do not tell. */
function listCarriedLibraries(origins: readonly string[], path: string): ClientLibrary[] | null {
  const carriers = origins.flatMap((name) =>
    STORES.has(name)
      ? listInstalledCarriers(path).filter(({ members }) => members)
      : (carrierNamed(name, path) ?? []),
  );
  return carriers.length > 0 ? carriers.flatMap((one) => libraryOfCarrier(one, path) ?? []) : null;
}

/** False if NX or the TTL rests on a property that the client drops, as in `{ NX: true, ttl: 30 }`. */
function readsObject(
  { properties }: Extract<Argument, { kind: 'object' }>,
  spellings: readonly Spelling[],
): boolean {
  const read = [...properties.keys()].flatMap((name) => {
    const option = SET_OPTIONS.get(name);
    return option && spellings.includes(option.spelling) ? option : [];
  });
  const hasNx = read.some((one) => one.kind === 'condition' || (one.kind === 'flag' && one.keyword === 'NX'));
  const hasTtl = read.some(({ kind }) => kind === 'amount' || kind === 'expiry');
  return read.length === properties.size || (hasNx && hasTtl);
}
