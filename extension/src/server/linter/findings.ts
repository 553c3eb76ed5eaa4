/** What the linter is asked and what it says, as plain data that crosses from thread to thread. Places are offsets in the text. */
import type { LockParts, LockRace, LockStep } from 'eslint-plugin-lockproof';
import type { Elsewhere, FileLocks } from 'eslint-plugin-lockproof/map';
import type { Range } from 'vscode-languageserver/node';
import type { Dialect } from '../../protocol/languages.js';
import type { Level, Settings } from '../../protocol/settings.js';
import type { Language } from '../texts.js';

/** Start and end (exclusive) as UTF-16 offsets. */
export type Span = readonly [start: number, end: number];

export interface LintText {
  readonly text: string;
  readonly dialect: Dialect;
  /** Absolute path of the document: rules look for `package.json` near it. */
  readonly filename: string;
  /** A folder above the document, the project's as a rule: the part of the path below it tells tests and `node_modules`. */
  readonly root: string;
  readonly rules: RuleSettings;
  /** What other files do with the locks of this one; nothing when absent. */
  readonly elsewhere?: Elsewhere | null;
}

/** What decides which rules speak, and how loud. */
export interface RuleSettings extends Pick<
  Settings,
  'config' | 'rules' | 'clients' | 'wrappers' | 'ignoreKeys' | 'fixes' | 'tests'
> {
  readonly language: Language;
  /** What the workspace's own ESLint says of our rules; null where it says nothing. Its levels then replace all others. */
  readonly eslint: EslintLevels | null;
}

export interface EslintLevels {
  /** Level and options by full rule name. */
  readonly rules: Readonly<Record<string, readonly unknown[]>>;
  /** `settings.lockproof` of the configuration. */
  readonly settings: Readonly<Record<string, unknown>>;
}

export interface Finding {
  /** Full rule name, as in `lockproof/no-blind-release`. */
  readonly rule: string;
  readonly severity: Exclude<Level, 'off'>;
  readonly message: string;
  readonly span: Span;
  /** The rule's page. */
  readonly url: string | undefined;
  readonly lock: FoundLock | null;
  /** Where other files take or release it; nowhere when absent. */
  readonly others?: readonly OtherStep[];
  /** What comes of it; null where that is no race. */
  readonly race: LockRace | null;
  /** Empty unless repairs were asked for. */
  readonly repairs: readonly Repair[];
  /** Why there is no repair, and the page that shows how to do it by hand; null where there is one, and unless asked for. */
  readonly byHand: { readonly advice: string; readonly page: string } | null;
  /** What a repair of both functions and their callers needs, where the lock is spread over functions; null unless asked for. */
  readonly parts: LockParts | null;
  /** How a comment on the line above has to be written; null where it would become a part of a string. */
  readonly commentAbove: 'code' | 'jsx' | null;
}

/** The lock that a finding is about, with the other half of the bug. */
export interface FoundLock {
  /** The same for the same key in every file; null where only this file can tell it. */
  readonly pattern: string | null;
  readonly steps: readonly { readonly role: LockStep['role']; readonly span: Span }[];
}

export interface OtherStep {
  readonly uri: string;
  readonly role: LockStep['role'];
  readonly range: Range;
}

/** One replacement of text that repairs a finding. */
export interface Repair {
  /** What a suggestion does; null for a fix, which keeps what the code does and needs no second look. */
  readonly title: string | null;
  readonly span: Span;
  readonly text: string;
}

/** What is known of a file. */
export interface Scanned {
  readonly findings: readonly Finding[];
  readonly locks: FileLocks<Span> | null;
}

/** What the linter's thread is asked to do. */
export interface Task {
  readonly what: 'lint' | 'repairs' | 'fixAll' | 'parts';
  readonly input: LintText;
  /** Of the key whose `parts` are asked for. */
  readonly pattern?: string;
}

export type Answer =
  /** Null for a text that does not parse. */
  | { readonly scanned: Scanned | null }
  | { readonly parts: LockParts | null }
  /** The text after all safe fixes. */
  | { readonly text: string }
  | { readonly error: string };
