/**
 * The words of a file, which are its runs of ASCII letters and digits: the parts of its names, strings and comments. They are kept
 * as hashes, so a test may pass for a word that is absent, but never fails for one that is present.
 */

/** A hash table with linear probing. Its length is a power of two, and zero marks a free slot. */
export type Words = Int32Array;

/** All bits are set for a letter or digit, and none for any other byte. */
const WORD_MASK = Int32Array.from({ length: 256 }, (_, code) =>
  /[a-z\d]/i.test(String.fromCharCode(code)) ? -1 : 0,
);

/** Scratch space of `readWords`. */
const recent = new Int32Array(2 ** 13);
let scratch = new Int32Array(2 ** 16);

/** @param bytes text in UTF-8 or another encoding that extends ASCII. A loop over bytes allocates no strings. */
export function readWords(bytes: Uint8Array): Words {
  if (scratch.length <= (bytes.length >> 1) + 1) scratch = new Int32Array(bytes.length);
  return buildTable(scratch, dropRepeats(scratch, hashInto(scratch, bytes)));
}

/** The hashes of the words of a short text, in their order. */
export function hashWords(text: string): Int32Array {
  const bytes = Buffer.from(text);
  const hashes = new Int32Array(bytes.length + 1);
  return hashes.subarray(0, hashInto(hashes, bytes));
}

/**
 * Returns the number of words. The loop counts without a branch, which the processor would mispredict at the end of most words.
 * Nothing may follow it: V8 optimises it during a large first file, and would then fall back to slow code at every file's end.
 */
function hashInto(hashes: Int32Array, bytes: Uint8Array): number {
  const { length } = bytes;
  let count = 0;
  let hash = 0;
  for (let index = 0; index <= length; index++) {
    const code = index < length ? (bytes[index] ?? 0) : 0;
    const mask = WORD_MASK[code] ?? 0;
    hashes[count] = hash;
    count += ((hash | -hash) >>> 31) & ~mask;
    hash = (Math.imul(hash, 131) + code) & mask;
  }
  return count;
}

/** Drops most repeats, so that the table can be small. @returns the number that remain */
function dropRepeats(hashes: Int32Array, length: number): number {
  recent.fill(0);
  let count = 0;
  for (let index = 0; index < length; index++) {
    const hash = hashes[index] ?? 0;
    const slot = hash & (recent.length - 1);
    if (recent[slot] !== hash) recent[slot] = hashes[count++] = hash;
  }
  return count;
}

function buildTable(hashes: Int32Array, count: number): Words {
  const words = new Int32Array(2 ** (32 - Math.clz32(count + (count >> 2))));
  for (let index = 0; index < count; index++) {
    const hash = hashes[index] ?? 0;
    words[findSlot(words, hash)] = hash;
  }
  return words;
}

/** The slot of a hash, or the free one that it would take. A table is never full. */
function findSlot(words: Words, hash: number): number {
  const last = words.length - 1;
  let slot = (Math.imul(hash, 0x9e3779b1) >>> 8) & last;
  while (words[slot] !== 0 && words[slot] !== hash) slot = (slot + 1) & last;
  return slot;
}

export const hasWord = (words: Words, hash: number): boolean => words[findSlot(words, hash)] === hash;

const isAlphanumeric = (code: number): boolean => WORD_MASK[code] === -1;

export const splitsWord = (text: string, at: number): boolean =>
  isAlphanumeric(text.charCodeAt(at - 1)) && isAlphanumeric(text.charCodeAt(at));

/** Copies a substring, which would keep the text of its whole file in memory. */
export const detach = (text: string): string => ` ${text}`.slice(1);

/** True if a text contains the needle, and not merely as part of a longer word. */
export function containsWords(text: string, needle: string): boolean {
  for (let at = text.indexOf(needle); at >= 0; at = text.indexOf(needle, at + 1))
    if (!splitsWord(text, at) && !splitsWord(text, at + needle.length)) return true;
  return false;
}
