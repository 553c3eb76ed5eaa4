/** Decodes source files so that encoding the text again restores every byte. */
import { isAscii, isUtf8, transcode } from 'node:buffer';

export interface FileEncoding {
  /** `latin1` stands for any legacy encoding, such as GBK: its ASCII code is readable and its other bytes are preserved. */
  readonly encoding: 'latin1' | 'utf8' | 'utf16be' | 'utf16le';
  readonly hasBom: boolean;
}

export interface FileContent extends FileEncoding {
  /** Without the byte order mark. */
  readonly text: string;
}

const BOM = '\uFEFF';

export const stripBom = (text: string): string => (text.startsWith(BOM) ? text.slice(1) : text);

/** Returns null for UTF-32 and for truncated UTF-16. */
export function decode(bytes: Buffer): FileContent | null {
  const encoding = detectEncoding(bytes);
  if (encoding === null || (encoding.startsWith('utf16') && bytes.length % 2 === 1)) return null;
  const text = toText(bytes, encoding);
  return { text: stripBom(text), encoding, hasBom: text.startsWith(BOM) };
}

function toText(bytes: Buffer, encoding: FileEncoding['encoding']): string {
  if (encoding === 'utf16be') return Buffer.from(bytes).swap16().toString('utf16le');
  // V8 decodes UTF-8 byte by byte, which takes several times as long as either of these.
  if (encoding === 'utf8')
    return isAscii(bytes)
      ? bytes.toString('latin1')
      : transcode(bytes, 'utf8', 'utf16le').toString('utf16le');
  return bytes.toString(encoding);
}

export function encode(text: string, { encoding, hasBom }: FileEncoding): Uint8Array {
  if (encoding === 'latin1' && /[\u0100-\uFFFF]/.test(text))
    throw new RangeError(
      "The text has characters that the file's encoding cannot store; convert the file to UTF-8",
    );
  const whole = hasBom ? BOM + text : text;
  return encoding === 'utf16be' ? Buffer.from(whole, 'utf16le').swap16() : Buffer.from(whole, encoding);
}

const SAMPLE_BYTES = 512;

/** True for UTF-16 and UTF-32, in which an ASCII character has a zero byte. */
export const isWide = (bytes: Buffer): boolean => bytes.subarray(0, SAMPLE_BYTES).includes(0);

/** Source code is mostly ASCII, so a zero in every other byte reveals UTF-16 that has no byte order mark. */
function detectEncoding(bytes: Buffer): FileEncoding['encoding'] | null {
  const [a, b, c, d] = bytes;
  if ((a === 0 && b === 0) || (c === 0 && d === 0)) return null;
  if (a === 0xff && b === 0xfe) return 'utf16le';
  if (a === 0xfe && b === 0xff) return 'utf16be';
  const sample = bytes.subarray(0, SAMPLE_BYTES);
  if (sample.includes(0)) {
    const isHighByte = (parity: number): boolean =>
      sample.filter((byte, index) => byte === 0 && index % 2 === parity).length > sample.length / 8;
    if (isHighByte(0) !== isHighByte(1)) return isHighByte(0) ? 'utf16be' : 'utf16le';
  }
  return isUtf8(bytes) ? 'utf8' : 'latin1';
}
