/** What the engine says of a program. */
import type { KeyUse } from '../explore/key-context.js';
import type { ReplyComparison } from '../explore/reply-flow.js';
import type { Trace } from '../explore/trace.js';
import type { Defect } from '../knowledge/defects.js';
import type { Command, KeyState } from '../models/redis/server.js';
import type { Node } from '../syntax.js';

export interface Finding {
  readonly defect: Defect;
  /** The place to report: mostly the call of the command that does the harm. */
  readonly site: Node;
  /** The expression within it that is to blame, where it is not the whole. */
  readonly part: Node | null;
  /** The place within a script. */
  readonly range: readonly [number, number] | null;
  /** The lock, as the first run took it. */
  readonly keyState: KeyState;
  /** The other half of the defect: the GET before a DEL, the release that answered 0, the EXPIRE that came late. */
  readonly related: Command | null;
  /** For a test of a reply that tells nothing. */
  readonly compared: ReplyComparison | null;
  /** The same code alone, and with a second request at the worst moment. */
  readonly baselineTrace: Trace;
  readonly faultTrace: Trace | null;
}

/** A time to live that the text says as a number. */
export interface TimeToLive {
  /** The number, or what stands for it. */
  readonly site: Node;
  /** What it counts: `EX` seconds, `PX` milliseconds. */
  readonly unit: string;
  readonly amount: number;
  readonly ms: number;
}

/** A lock that the program takes, on one way through it. */
export interface LockOnPath {
  readonly keyState: KeyState;
  /** What happened to it afterwards, in order. */
  readonly uses: readonly KeyUse[];
  readonly baselineTrace: Trace;
  readonly ttl: TimeToLive | null;
  /** Does anything extend it while it is held? */
  readonly renewed: boolean;
}

export interface AnalysisResult {
  /** In the order of the text. */
  readonly findings: readonly Finding[];
  /** One for each place that takes a lock and each set of places that act on it. */
  readonly locks: readonly LockOnPath[];
  /** What makes a lock only together with another file: one for each place. */
  readonly summary: FileSummary;
  /** The ways through each entry of the program. */
  readonly traces: readonly Trace[];
}

export interface FileSummary {
  /** Keys that are taken here, and given back by nobody here. */
  readonly acquiredOnly: readonly LockOnPath[];
  /** Commands that delete keys which nobody takes here. */
  readonly deletedOnly: readonly Command[];
}
