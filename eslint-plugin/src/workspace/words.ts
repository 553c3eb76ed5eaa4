/**
 * The words of a file, which are its runs of ASCII letters and digits: the parts of its names, strings and comments. They are kept
 * as sorted hashes, so a test may pass for a word that is absent, but never fails for one that is present.
 */

export type Words = Int32Array;

const ALPHANUMERIC = Uint8Array.from({ length: 256 }, (_, code) =>
  Number(/[a-z\d]/i.test(String.fromCharCode(code))),
);

/** Scratch space of `hashWords`. `recent` drops most repeats before the sort, and is all zero between calls. */
const recent = new Int32Array(2 ** 13);
let found = new Int32Array(2 ** 13);

/** @param bytes text in UTF-8 or another encoding that extends ASCII. A loop over bytes allocates no strings. */
export function hashWords(bytes: Uint8Array): Words {
  const { length } = bytes;
  if (found.length <= length >> 1) found = new Int32Array((length >> 1) + 1);
  let count = 0;
  let hash = 0;
  for (let index = 0; index <= length; index++) {
    const code = index < length ? (bytes[index] ?? 0) : 0;
    if (ALPHANUMERIC[code] === 1) hash = (Math.imul(hash, 131) + code) | 0;
    else if (hash !== 0) {
      const slot = hash & (recent.length - 1);
      if (recent[slot] !== hash) recent[slot] = found[count++] = hash;
      hash = 0;
    }
  }
  const words = found.slice(0, count).sort();
  for (let index = 0; index < count; index++) recent[(words[index] ?? 0) & (recent.length - 1)] = 0;
  return words;
}

export function hasWord(words: Words, hash: number): boolean {
  let low = 0;
  let high = words.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((words[middle] ?? 0) < hash) low = middle + 1;
    else high = middle;
  }
  return words[low] === hash;
}

const isAlphanumeric = (code: number): boolean => ALPHANUMERIC[code] === 1;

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
