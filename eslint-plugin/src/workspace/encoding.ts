/** Turns the bytes of a file into text. Only a UTF-8 file can be written back as it was, so no other gets a fix. */
import { isUtf8 } from 'node:buffer';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import type { Text } from '../support/text.ts';

export interface FileContent {
  /** Without the byte order mark. Bytes of a legacy encoding such as GBK become U+FFFD, as they do when Node.js loads the file. */
  readonly text: string;
  readonly isUtf8: boolean;
}

/** UTF-32, and UTF-16 without a mark, come out with zeros between their characters. No lock would be found in that, so the file would pass. */
const UNREADABLE = /^\0|^.{0,512}?(?:[\t-~]\0{1,3}){8}/s;

/** Reads UTF-8, unless a byte order mark says UTF-16. Null if that gives no readable text. */
export function decode(bytes: Uint8Array): FileContent | null {
  const text = legacyHookDecode(bytes);
  return UNREADABLE.test(text) ? null : { text, isUtf8: isUtf8(bytes) };
}

/** The same text in UTF-8, or the bytes themselves if their ASCII is readable already. No UTF-8 text starts with FE or FF. */
export const toSearchable = (bytes: Buffer): Buffer =>
  (bytes[0] ?? 0) < 0xfe ? bytes : Buffer.from(legacyHookDecode(bytes));

/** For a file whose values have to be exact, and of which `decode` has lost some characters or all. */
export const NOT_UTF8: Text = {
  en: 'the file is not UTF-8: save it as UTF-8',
  zh: '文件不是 UTF-8 编码：请将它另存为 UTF-8',
};

export const stripBom = (text: string): string => text.replace(/^\uFEFF/, '');
