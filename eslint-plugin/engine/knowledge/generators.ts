/** The functions that generate unique values. Each test takes a qualified name, such as `crypto.randomUUID` or `new bson.ObjectId`. */

/** Called without an argument, each returns a new id as a string, and has no other effect. */
export const ID_FUNCTIONS: ReadonlySet<string> = new Set(
  `crypto.randomUUID crypto.randomUUIDv7 crypto.webcrypto.randomUUID uuid uuid.v1 uuid.v4 uuid.v6 uuid.v7 uuid/v1 uuid/v4
  nanoid.nanoid ulid.ulid cuid @paralleldrive/cuid2.createId shortid.generate`.split(/\s+/),
);

const GENERATOR_PACKAGE =
  /^(?:new )?(?:(?:node-|short-|@lukeed\/)?uuid|uuidv[47]|nanoid|ulidx?|cuid|@paralleldrive\/cuid2|ksuid|randomstring)(?:[./]|$)/;

/** The standard APIs, the algorithms under their own names, and Go's constructors. */
const GENERATOR_FUNCTION =
  /(?:^|[. ])(?:getRandomValues|random\w+|(?:generate|gen|new|make|create)?_?(?:uuid(?:\.?v?[147])?|guid|ulid|nano_?id|cuid|objectid))$|\b(?:uuid|xid|ksuid|ulid)\.(?:new|make|must)\w*$/i;

/** Heuristic: names that suggest a unique value. `getToken` may as well return the same one each time. */
const SUGGESTS_UNIQUE =
  /uuid|ulid|nano_?id|cuid|guid|ksuid|\bxid|randombytes|getrandomvalues|randomfill|objectid|createid|randomstring|random_?(?:hex|token|string|id)|(?:generate|gen|get|new|make|create|next|build)_?\w*(?:token|nonce|uid)\b|flakeid|snowflake/i;

/** `known` if each call returns a new value, and `guessed` if the name only suggests that. */
export function uniquenessOf(path: string): 'known' | 'guessed' | null {
  if (ID_FUNCTIONS.has(path)) return 'known';
  // `objectId.toString()` spells an id that exists already.
  if (!SUGGESTS_UNIQUE.test(path) || /\.to(?:Hex)?String$/.test(path)) return null;
  return GENERATOR_PACKAGE.test(path) || GENERATOR_FUNCTION.test(path) ? 'known' : 'guessed';
}

/** How many values each position of a result can have, for the generators whose argument is the length. */
const ALPHABET_SIZES = new Map([
  ['nanoid', 64],
  ['randomBytes', 256],
]);

/** The number of different values that a call can return, if its argument tells. */
export function countOutcomes(name: string, length: unknown): number | undefined {
  const size = ALPHABET_SIZES.get(name);
  return size !== undefined && typeof length === 'number' ? size ** length : undefined;
}

/** These formats contain letters, so their values do not read as numbers. */
export const generatesText = (path: string): boolean =>
  /uuid|ulid|nano_?id|cuid|guid|ksuid|objectid|randomstring/i.test(path);

/** Given an argument, these return the same id for the same input: name-based UUIDs, and parsers. */
export const derivesFromArguments = (path: string): boolean =>
  /uuid[./]?(?:v[35]|parse|stringify|from_?string|new(?:sha1|md5))$|objectid$/i.test(path);

/** These write their random bytes into the buffer that they are given. */
export const fillsArgument = (name: string): boolean =>
  name === 'getRandomValues' || name === 'randomFillSync';

/** Operators, conversions and hashes whose result changes whenever the time that they are given does. */
export const keepsPrecision = (name: string): boolean =>
  /^(?:[-+*]|String|Number|BigInt|new Date|(?:JSON\.)?stringify|Math\.\w+|from|update|digest|concat|unix\w*|timestamp|isoformat|toEpoch\w+)$/i.test(
    name,
  );
