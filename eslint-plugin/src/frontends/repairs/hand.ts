/** How a language writes what a repair puts into a file. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../fixes/repair.js';

/** A command of a lock, as it stands in the text. */
export interface Sent {
  readonly call: Syntax;
  readonly does: 'takes' | 'deletes' | 'extends';
  readonly client: Syntax;
  readonly key: Syntax;
  /** What a lock stores, or how long it is extended: all that stands behind the key. */
  readonly rest: readonly Syntax[];
}

/** Writes the parts of one repair, and adds to the file what these need. */
export interface FixEmitter {
  /** Functions that have a name. */
  readonly functions: readonly string[];
  /** What holds statements. */
  readonly blocks: readonly string[];
  /** What a variable with the token may be called. */
  readonly names: readonly string[];
  /** Null for a call that no repair writes anew. */
  readonly sentBy: (call: Syntax) => Sent | null;
  /** A text that nobody else has. */
  readonly newToken: () => string;
  readonly declare: (name: string, value: string) => string;
  /** Does the same as a command, but only while the lock holds the token; null for a client that can't. */
  readonly compare: (sent: Sent, token: string) => string | null;
  /** What compares two values. */
  readonly comparisons: readonly string[];
  /** These two; none for a node that does something else. */
  readonly sidesOf: (comparison: Syntax) => readonly Syntax[];
  /** A condition that is true where the answer of a call is a no; null where nobody can tell. */
  readonly refuses: (call: Syntax, answer: string) => string | null;
  /** A condition that is true where the lock is held that a call gives back; null where nobody can tell. */
  readonly holds: (release: Syntax) => string | null;
  /** A statement that runs another one. @param margin what stands before it in its line */
  readonly when: (condition: string, statement: string, margin: string) => string;
  /** A statement that writes into the log that a lock was lost. */
  readonly warn: (key: string) => string;
  /** A statement that throws because somebody else holds a lock. */
  readonly refuse: string;
  /** Sets a time to live together with a lock that had none; null for a client that can't. */
  readonly expire: (taking: Syntax, late: Syntax | null) => readonly Edit[] | null;
  /** Helpers and imports. */
  readonly added: () => readonly Edit[];
}
