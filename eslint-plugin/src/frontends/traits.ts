/** How a language differs from JavaScript beyond what the lowered tree shows. */
import type { Finding } from 'lockproof-engine';

export interface Language {
  /** The language's spelling of JavaScript reply values, for messages. */
  readonly replies: Readonly<Record<string, string>>;
  /** True if the GET before a DEL returns bytes that are compared with a string, which always fails. */
  readonly comparesBytes: (text: string, finding: Finding) => boolean;
}

export interface Traits {
  /** Null for JavaScript and TypeScript. */
  readonly language: Language | null;
  /** True if a failed call throws instead of returning an error. */
  readonly throws: boolean;
}

export const JAVASCRIPT: Traits = { language: null, throws: true };
