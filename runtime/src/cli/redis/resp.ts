/** Encodes commands and parses replies in RESP2: https://redis.io/docs/latest/develop/reference/protocol-spec/ */
import { Problem } from '../shared.ts';

/** Redis refused a command. */
export class ReplyError extends Problem {
  /** The first word, such as `NOPERM` or `MOVED`. */
  readonly kind = this.message.split(' ', 1)[0];
  override name = 'ReplyError';
}

export type Reply = string | number | null | ReplyError | Reply[];

const CRLF = '\r\n';

export function encode(args: readonly string[]): string {
  const parts = args.map((arg) => `$${Buffer.byteLength(arg)}${CRLF}${arg}${CRLF}`);
  return `*${args.length}${CRLF}${parts.join('')}`;
}

interface Read {
  reply: Reply;
  /** Where the next reply begins. */
  end: number;
}

export interface ReplyParser {
  read(chunk: Buffer): Reply[];
}

/** Buffers chunks and returns the replies that they complete. */
export class ReplyReader implements ReplyParser {
  #rest: Buffer = Buffer.alloc(0);

  read(chunk: Buffer): Reply[] {
    this.#rest = Buffer.concat([this.#rest, chunk]);
    const replies: Reply[] = [];
    for (let next = readAt(this.#rest, 0); next; next = readAt(this.#rest, 0)) {
      replies.push(next.reply);
      this.#rest = this.#rest.subarray(next.end);
    }
    return replies;
  }
}

/** Returns null if the reply is incomplete. */
function readAt(bytes: Buffer, start: number): Read | null {
  const lineEnd = bytes.indexOf(CRLF, start);
  if (lineEnd < 0) return null;
  const line = bytes.toString('utf8', start + 1, lineEnd);
  const end = lineEnd + CRLF.length;
  switch (String.fromCharCode(bytes[start] ?? 0)) {
    case '+':
      return { reply: line, end };
    case '-':
      return { reply: new ReplyError(line), end };
    case ':':
      return { reply: Number(line), end };
    case '$':
      return readBulk(bytes, end, Number(line));
    case '*':
      return readArray(bytes, end, Number(line));
    default:
      throw new Error(`not a Redis reply: ${JSON.stringify(line.slice(0, 60))}`);
  }
}

function readBulk(bytes: Buffer, start: number, length: number): Read | null {
  if (length < 0) return { reply: null, end: start };
  const end = start + length + CRLF.length;
  return bytes.length < end ? null : { reply: bytes.toString('utf8', start, start + length), end };
}

function readArray(bytes: Buffer, start: number, length: number): Read | null {
  if (length < 0) return { reply: null, end: start };
  const reply: Reply[] = [];
  let end = start;
  while (reply.length < length) {
    const next = readAt(bytes, end);
    if (!next) return null;
    reply.push(next.reply);
    end = next.end;
  }
  return { reply, end };
}
