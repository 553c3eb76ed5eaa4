/** Replaces the words that could identify a project. Each word gets one replacement throughout, so the code keeps its meaning. */
import type { Token } from './tokens.js';

/** Keywords, standard libraries and Redis clients of the supported languages. */
const PUBLIC_WORDS = `
  abstract accessor and any assert asserts async await bool boolean break byte case catch chan char class const continue debugger
  declare def default defer del delete double elif else elseif end enum except export extends fallthrough false final finally float
  for from func function global goto implements import infer instanceof int interface keyof lambda let local long namespace native
  never new nil none nonlocal not null override package pass private protected public raise range readonly record repeat return
  satisfies select self short static struct super switch synchronized then this throw throws transient true try type typeof uint
  unique unknown until var void volatile while with yield
  append args asyncio autowired background classmethod cls com concurrent contextlib contextmanager duration enter equals err errorf
  exception exit fmt github hex init isinstance java kwargs lang len make millis millisecond minute nano org panic recover resource
  script setup sprintf staticmethod str strconv sync thread threading ticker unix util uuid aenter aexit
  absent aioredis bucket cache conn core ctx django gomodule jedis lettuce ops params pool redigo redisson redsync rueidis setnx
  springframework strict template val`;

const ESCAPE = String.raw`\\(?:u\{?[\da-fA-F]+\}?|x[\da-fA-F]{2}|.)`;
/** Splits `orderLock` and `ORDER_LOCK` into words. */
const WORD = String.raw`\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+|\p{Lo}+`;
/** Secrets mix letters and digits; IP addresses and long numbers identify hosts and accounts. */
const SECRET = String.raw`\p{L}+\p{N}[\p{L}\p{N}]*|\p{N}+\p{L}[\p{L}\p{N}]*|\d+(?:\.\d+){3}|\d{6,}`;
const PATTERNS = { name: new RegExp(WORD, 'gu'), string: new RegExp(`${ESCAPE}|${SECRET}|${WORD}`, 'gu') };

/** Reads descriptors, because some of Node's globals are getters that load a module or print a warning. */
const listBuiltIns = (): string[] =>
  Object.entries(Object.getOwnPropertyDescriptors(globalThis)).flatMap(([name, descriptor]) => {
    const value = descriptor.value as { prototype?: object } | undefined;
    return [name, ...[value, value?.prototype].flatMap((owner) => Object.getOwnPropertyNames(owner ?? {}))];
  });

/** @param publicTexts their words are kept too */
export function createRenamer(publicTexts: readonly string[]): (token: Token) => string {
  const words = [PUBLIC_WORDS, ...listBuiltIns(), ...publicTexts].join(' ').match(PATTERNS.name) ?? [];
  const vocabulary = new Set(words.map((word) => word.toLowerCase()));
  const replacements = new Map<string, string>();
  const rename = (word: string): string => {
    const lower = word.toLowerCase();
    if (/^\\|^\w{1,2}$/.test(word) || vocabulary.has(lower)) return word;
    const name = replacements.get(lower) ?? `name${replacements.size + 1}`;
    replacements.set(lower, name);
    if (word === lower) return name;
    return word === word.toUpperCase() ? name.toUpperCase() : `N${name.slice(1)}`;
  };
  return ({ kind, text }) => (kind === 'other' ? text : text.replace(PATTERNS[kind], rename));
}
