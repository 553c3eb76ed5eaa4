/** What strategies hand to the planner: unverified edits, or the reason why there are none. */
import type { FixVerifier } from 'lockproof-engine';
import type { FileLock } from '../../locks/index.ts';
import type { Route, Site } from '../../project/description/sites/index.ts';
import type { JavaScriptUse } from '../../project/description/uses/index.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import type { Text } from '../../support/text.ts';
import type { Node, Span } from '../../support/types.ts';
import { HeapError } from '../../workspace/errors.ts';
import type { Edit } from '../result.ts';
import type { Change } from '../texts/changes.ts';
import type { Reason } from '../texts/reasons.ts';
import type { Title } from '../texts/titles.ts';
import { SearchTooLarge, spanOf } from '../../semantic/sources.ts';

export interface DraftEdit extends Edit {
  /** Defaults to the file of the finding. */
  readonly path?: string;
  /** True if the comments in its range are meant to go with it. Any other edit that drops one is a mistake. */
  readonly dropsComments?: boolean;
}

/** What the premises of a kind of edit are asked about. */
interface Subjects {
  storeToken: { readonly acquires: readonly Site[] };
  compare: { readonly acquires: readonly Site[] };
  /** The calls that get the token. */
  passToken: { readonly sites: readonly Site[] };
  wrapper: {
    readonly use: JavaScriptUse;
    readonly isBypassed: boolean;
    /** The functions of the project that are called in the place of a new copy. */
    readonly reused: readonly Node[];
    /** The classes, literals, interfaces and modules that get a copy. */
    readonly gaining: readonly Node[];
  };
  restoreOptions: { readonly set: Node };
  stepDown: { readonly flag: Node; readonly all: readonly Site[] };
  waitForWork: { readonly work: Node };
  flagForCheck: { readonly at: Node };
  newThrow: { readonly at: Node };
  resetState: { readonly at: Node };
}

type PlainKind =
  | 'correctCall'
  | 'declareCopy'
  | 'leaseAlone'
  | 'mergeAcquire'
  | 'narrow'
  | 'other'
  | 'preview'
  | 'recordLoss'
  | 'respell'
  | 'support'
  | 'widenTry';

/** A row of `EDIT_KINDS`, with its subject. */
export type Tag =
  | { [Kind in keyof Subjects]: { readonly kind: Kind } & Subjects[Kind] }[keyof Subjects]
  | { [Kind in PlainKind]: { readonly kind: Kind } }[PlainKind];

/** One piece of new code may do several things, such as compare the token and log a loss. */
export interface TaggedEdit extends DraftEdit {
  readonly tags: readonly Tag[];
}

/** Adds kinds to those that the edits have. */
export function tag(
  kinds: PlainKind | Tag | readonly Tag[],
  edits: readonly (DraftEdit | TaggedEdit)[],
): TaggedEdit[] {
  const tags = typeof kinds === 'string' ? [{ kind: kinds }] : [kinds].flat();
  return edits.map((edit) => ({ ...edit, tags: [...('tags' in edit ? edit.tags : []), ...tags] }));
}

export const tagsOf = (edits: readonly TaggedEdit[]): Tag[] => [
  ...new Set(edits.flatMap(({ tags }) => tags)),
];

export interface Caveat {
  readonly change: Change;
  readonly at?: Span | null;
  /** Fills the `{{name}}` of its text. */
  readonly name?: string | null | undefined;
  /** The test file that would fail, if the caveat is about one. `at` may lie in one of its helpers. */
  readonly test?: string;
  /** The edits that update the test which the caveat is about, and what is then left to review. */
  readonly testUpdate?: { readonly change: Change; readonly edits: readonly DraftEdit[] };
}

export const caveatAt = (change: Change, node: Node): Caveat => ({ change, at: spanOf(node) });

export const doubtsAt = (change: Change, nodes: readonly Node[]): Caveat[] =>
  nodes.map((node) => caveatAt(change, node));

export function caveatAtStub(change: Change, stub: Node, edits: readonly DraftEdit[] | null): Caveat {
  return { ...caveatAt(change, stub), ...(edits && { testUpdate: { change: 'stubUpdated', edits } }) };
}

export interface MovedRequest {
  /** The file whose analysis runs the request. */
  readonly file: OpenFile;
  readonly lock: FileLock;
  /** Its calls that acquire, renew and release. */
  readonly calls: readonly Span[];
  /** The blind commands that it leaves, and the helpers' branches that it takes instead. They count as changed code. */
  readonly branches: readonly Span[];
}

export interface Draft {
  readonly title: Title;
  /** Insertions at one offset keep their order. */
  readonly edits: readonly TaggedEdit[];
  /** What it changes on purpose, and what its matchers could not follow. Any caveat makes the fix unsafe. */
  readonly caveats?: readonly Caveat[];
  /** Follow-up work, which leaves the fix safe. */
  readonly notes?: readonly Caveat[];
  /** Set if the draft stores a new token: the way to each command that expects it. A route that nothing calls has no acquires. */
  readonly tokenRoutes?: readonly Route[];
  /** Set with `tokenRoutes`: the files in which further requests may take the same key. */
  readonly listKeyFiles?: () => readonly string[];
  /** Functions whose parameters change. */
  readonly signatures?: readonly Span[];
  /** The request that gets a token while others may keep the finding. It is verified instead of that. */
  readonly moved?: MovedRequest;
  /** The same fix with more code, which avoids a false report of a loss. It is tried next. */
  readonly quieter?: (whole: Draft) => Draft | null;
  /** Files in which the edits import the runtime. */
  readonly importsRuntime?: readonly string[];
  /** A further run of the fixed program, for a promise that only this draft makes. */
  readonly verify?: (verifier: FixVerifier) => Obstacle | null;
}

/** The draft of a preview language, whose edits all get one kind. */
export type PreviewDraft = Omit<Draft, 'edits'> & { readonly edits: readonly Edit[] };

export function addCaveats(draft: Draft, caveats: readonly Caveat[]): Draft {
  return { ...draft, caveats: [...(draft.caveats ?? []), ...caveats] };
}

/** Why a draft cannot be written. Matchers and writers throw it from any depth; `catchObstacle` turns it into a value. */
export class Obstacle extends Error {
  readonly reason: Reason;
  readonly at: Span | null;
  /** Says more than the reason's own text. */
  readonly text: Text | undefined;

  constructor(reason: Reason, at: Span | null = null, text?: Text) {
    super(reason);
    this.reason = reason;
    this.at = at;
    this.text = text;
  }
}

export function decline(reason: Reason, node: Node): never {
  throw new Obstacle(reason, spanOf(node));
}

/** Null stands for a strategy that does not apply. */
export type Candidate = Draft | Obstacle | null;

export const isDraft = (candidate: Candidate): candidate is Draft =>
  !!candidate && !(candidate instanceof Obstacle);

export function catchObstacle<Result>(write: () => Result): Result | Obstacle {
  try {
    return write();
  } catch (error) {
    if (error instanceof Obstacle) return error;
    if (error instanceof SearchTooLarge) return new Obstacle('tooLarge', error.at);
    if (error instanceof HeapError) return new Obstacle('noMemory');
    throw error;
  }
}

/** For a step whose obstacle is not worth reporting. */
export function unlessDeclined<Result>(write: () => Result): Result | null {
  const result = catchObstacle(write);
  return result instanceof Obstacle ? null : result;
}

/** True if a test or an unresolved call may still use a signature that the draft changes. */
export const mayBreakCallers = ({ caveats = [] }: Draft): boolean =>
  caveats.some(({ change }) => change === 'testsSignature' || change === 'unresolvedCall');
