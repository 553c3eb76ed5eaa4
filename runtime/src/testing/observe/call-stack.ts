/** The user's part of the call stack from which a command was sent. */
import type { Method } from './intercept.ts';

/** Deep enough for the handler of a request, below helpers and frameworks. */
const MAX_FRAMES = 30;
const LIBRARY_FRAME = /node:|[\\/](?:node_modules|testing[\\/]observe)[\\/]|\(<anonymous>\)/;

/** A call site. Functions are identified by where they begin, since many have no name. */
interface Frame {
  readonly location: string;
  readonly fn: string;
}

interface Stack {
  readonly text: string;
  readonly frames: readonly Frame[];
}

export class CallStack {
  readonly #captured: { readonly stack?: unknown } = {};
  #stack: Stack | null = null;

  /** @param wrapper this function and the frames above it are omitted */
  constructor(wrapper: Method) {
    const original = Error.stackTraceLimit;
    Error.stackTraceLimit = MAX_FRAMES;
    // V8 formats the stack only when it is read.
    Error.captureStackTrace(this.#captured, wrapper);
    Error.stackTraceLimit = original;
  }

  /** The lines of the user's code, the innermost first, as an error shows them. */
  get lines(): string[] {
    const [, ...lines] = this.#read().text.split('\n');
    return lines.filter((line) => !LIBRARY_FRAME.test(line));
  }

  /** Such as `/shop/src/release.js:12:5`. */
  get location(): string {
    return /([^\s(]+:\d+:\d+)\)?$/.exec(this.lines[0] ?? '')?.[1] ?? 'unknown code';
  }

  /** True if some function is on both stacks. */
  sharesFunctionWith(other: CallStack): boolean {
    return this.#read().frames.some(({ fn }) => other.#read().frames.some((each) => each.fn === fn));
  }

  /** True if this stack and `other` share a call site, in a function that is also on the stack of `acquire`. */
  repeatsCall(other: CallStack, acquire: CallStack): boolean {
    return this.#read().frames.some(
      ({ location, fn }) =>
        other.#read().frames.some((each) => each.location === location) &&
        acquire.#read().frames.some((each) => each.fn === fn),
    );
  }

  #read(): Stack {
    if (this.#stack) return this.#stack;
    const original = Object.getOwnPropertyDescriptor(Error, 'prepareStackTrace');
    const format = original?.value as typeof Error.prepareStackTrace | undefined;
    let frames: readonly Frame[] = [];
    Error.prepareStackTrace = (error, sites) => {
      frames = sites.flatMap(toUserFrame);
      // The installed formatter applies source maps.
      return format?.(error, sites) as unknown;
    };
    const text = String(this.#captured.stack);
    if (original) Object.defineProperty(Error, 'prepareStackTrace', original);
    this.#stack = { text, frames };
    return this.#stack;
  }
}

function toUserFrame(site: NodeJS.CallSite): Frame[] {
  const file = site.getFileName();
  if (!file || LIBRARY_FRAME.test(file)) return [];
  const location = [file, site.getLineNumber(), site.getColumnNumber()].join(':');
  const fn = [file, site.getEnclosingLineNumber(), site.getEnclosingColumnNumber()].join(':');
  return [{ location, fn }];
}
