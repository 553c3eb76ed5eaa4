/**
 * The model of Redis reads the options of SET in every client's spelling. This finds an acquire whose own client may not read them
 * so, because of its version or because it has no such option. That lock must not pass.
 */
import type { Command } from 'lockproof-engine';
import {
  dialectOf,
  libraryOfPackage,
  SET_OPTIONS,
  type ClientLibrary,
  type Spelling,
} from 'lockproof-engine/clients';
import { isFunction } from 'lockproof-engine/syntax';
import { calledOn, calleeName } from '../semantic/syntax/ast.js';
import { libraryOf } from '../semantic/redis/clients.js';
import { findFile, importsReach } from '../semantic/sources.js';
import { nodeRedisMajor } from './dialects.js';

type Argument = Command['written'][number];

export function hasUnsureOptions({ site, written, client, library: sender }: Command): boolean {
  const file = findFile(site);
  const receiver = site.type === 'CallExpression' && calleeName(site) === 'set' && calledOn(site);
  if (!receiver || sender || !file || file.traits.language) return false;
  const options = written.slice(2).flatMap((one) => (one.kind === 'list' ? one.items : one));
  if (options.length === 0) return false;
  const library = libraryOf(receiver, importsReach(site));
  // The traced client does not tell whether it was made in a legacy mode, which takes words.
  const traced = options[0]?.kind === 'object' ? libraryOfPackage(client ?? '') : null;
  const spellings = listSureSpellings(library ?? traced, file.path, site.arguments.some(isFunction));
  if (spellings.length === 0) return false;
  const [first] = options;
  if (first?.kind === 'object') return !readsObject(first, spellings);
  return first?.kind === 'constant' && (!spellings.includes('positional') || hasUnknownWord(options));
}

/** Version 3 of node-redis takes words and a callback, version 4 upper-case options, and version 5 `condition` too. */
function listSureSpellings(
  library: ClientLibrary | null,
  path: string,
  hasCallback: boolean,
): readonly Spelling[] {
  const { spellings = [] } = dialectOf(library);
  if (library !== 'node-redis') return spellings;
  const major = nodeRedisMajor(path) ?? (hasCallback ? 3 : 4);
  return major < 4 ? ['positional'] : major === 4 ? ['upper'] : spellings;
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

/** Redis rejects a SET with a word that it does not know. */
function hasUnknownWord(options: readonly Argument[]): boolean {
  const optionAt = (index: number) => {
    const word = options[index];
    return word?.kind === 'constant' ? SET_OPTIONS.get(String(word.value).toUpperCase()) : undefined;
  };
  const isAmount = (index: number): boolean =>
    optionAt(index - 1)?.kind === 'amount' || options[index - 1]?.kind !== 'constant';
  return options.some(
    ({ kind }, index) => kind === 'constant' && !optionAt(index) && (index === 0 || !isAmount(index)),
  );
}
