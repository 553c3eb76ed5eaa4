/** What the shared emitter for Go, Java and Python needs from each language. */
import type { Defect } from 'lockproof-engine';
import type { Node as Syntax } from 'web-tree-sitter';
import type { SourceLocation } from '../../frontends/files.ts';
import type { Span } from '../../support/types.ts';
import { Obstacle, type Caveat, type PreviewDraft } from '../draft/index.ts';
import type { Reason } from '../texts/reasons.ts';
import type { FixContext } from '../request.ts';
import type { Edit } from '../result.ts';
import { rangeOf } from './edits.ts';

export interface Source extends FixContext, SourceLocation {
  readonly root: Syntax;
  readonly text: string;
  /** Parses another file of the same language. The tree lives until planning ends. */
  readonly parse: (text: string) => Syntax;
}

/** The commands of the frontends' client tables that a fix can rewrite. */
export const REWRITABLE: ReadonlyMap<string | undefined, Command['name']> = new Map([
  ['set', 'set'],
  ['setnx', 'set'],
  ['get', 'get'],
  ['del', 'del'],
  ['delete', 'del'],
  ['unlink', 'del'],
  ['expire', 'expire'],
  ['pexpire', 'expire'],
]);

/** A client call on a single key, as written. */
export interface Command {
  readonly call: Syntax;
  readonly name: 'del' | 'expire' | 'get' | 'set';
  readonly client: Syntax;
  readonly key: Syntax;
  /** The arguments after the key. For SET, the first is the value. */
  readonly args: readonly Syntax[];
}

/** Writes one draft, and collects the imports and helper functions that it needs. */
export interface Writer {
  /** An expression that yields a fresh token at this place. */
  readonly newToken: (at: Syntax) => string;
  /** Replaces DEL or EXPIRE by a call of the same type that compares the token and logs a lost lock. */
  readonly guard: (command: Command, token: string) => string;
  /** Returns the edits together with the imports and helpers. */
  readonly finish: (edits: readonly Edit[]) => Edit[];
}

export interface LoggingWriter extends Writer {
  /** A statement that logs a warning, also in a static method. @param message an expression */
  readonly warn: (message: string) => string;
}

/** A file with the rules of its language. */
export interface Dialect extends Source {
  readonly commandOf: (call: Syntax) => Command | null;
  /** Throws an `Obstacle` if the receiver may be a wrapper, which could lack EVAL or transform keys and values. */
  readonly checkClient: (command: Command) => readonly Caveat[];
  /** For clients that serialise values: equal for two clients only if they store a string as the same bytes. */
  readonly encodingOf?: (client: Syntax) => string;
  readonly tokenNames: readonly string[];
  readonly declareToken: (name: string, value: string, before: Syntax) => string;
  readonly tokenParameter: (name: string) => string;
  /** True if a variable or field with this value can also hold a string token. */
  readonly acceptsString: (value: Syntax) => boolean;
  /** True if the expression can be passed to the guarding helper. */
  readonly isToken: (value: Syntax) => boolean;
  /** The condition that a guarded command succeeded or failed; null if the language needs a statement for that. */
  readonly testReply: (command: Command, call: string, expected: boolean) => string | null;
  /** Who can refer to the declaration with this name node. */
  readonly visibility: (name: Syntax) => 'file' | 'project' | 'public';
  readonly createWriter: () => Writer;
  /** Fixes that change a single call instead of the token. */
  readonly fixCall: (call: Syntax, dialect: Dialect) => PreviewDraft | null;
}

export const spanOf = ({ path }: Source, node: Syntax): Span => ({ path, range: rangeOf(node) });

export const obstacleAt = (source: Source, reason: Reason, node: Syntax): Obstacle =>
  new Obstacle(reason, spanOf(source, node));

export function hasDefect({ file, lock }: Source, ...defects: readonly Defect[]): boolean {
  const findings = file.locks().findingsOf(...defects);
  return findings.some((each) => each.lock === lock);
}
