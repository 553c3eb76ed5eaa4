/** The result of analysing one file. */
import type { Confidence, Evidence } from '../../classify/evidence.ts';
import type { Gap } from '../../explore/gaps.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Basis } from '../../knowledge/basis.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import type { Node } from '../../syntax.ts';
import type { Report } from '../context.ts';
import type { Life } from '../lifetime/index.ts';

export interface Finding extends Report {
  /** `recommended` reports only confirmed findings. */
  readonly confidence: Exclude<Confidence, 'undecided'>;
  /** The faulty expression inside the site, if narrower. */
  readonly part: Node | null;
  /** The offsets inside a Lua script. */
  readonly range: readonly [number, number] | null;
  /** The lock in the baseline trace. */
  readonly keyState: KeyState;
  /** The related command: the GET before a DEL, the release that returned 0, or the late EXPIRE. */
  readonly related: Command | null;
  /** The path without and with the injected fault. */
  readonly baselineTrace: Trace;
  readonly faultTrace: Trace | null;
}

/** A defect as one path shows it, in any file. Findings merge these, and leave those of other files to their own analysis. */
export type Sighting = Finding;

/** A constant TTL. */
export interface TimeToLive {
  /** The literal, or the expression that evaluates to it. */
  readonly site: Node;
  /** `EX` for seconds, `PX` for milliseconds. */
  readonly unit: string;
  readonly amount: number;
  readonly ms: number;
}

/** A lock on one explored path. */
export interface LockOnPath extends KeyOnPath, Life {
  readonly confidence: Confidence;
  /** The deciding reason comes first. */
  readonly evidence: readonly Evidence[];
  readonly ttl: TimeToLive | null;
  /** True if any path renews it. */
  readonly renewed: boolean;
}

export interface AnalysisResult {
  /** In source order. */
  readonly findings: readonly Finding[];
  readonly sightings: readonly Sighting[];
  /** Confirmed and likely locks, one per combination of call sites. */
  readonly locks: readonly LockOnPath[];
  /** What the absence of a finding rests on, for each lock. */
  readonly bases: readonly (Basis & { readonly keyState: KeyState })[];
  /** Keys that may be locks. They are not checked. */
  readonly undecided: readonly LockOnPath[];
  /** The calls that lead to an undecided key. `undecided` has only the first path to each acquire. */
  readonly undecidedCalls: readonly Node[];
  /** Keys that are not locks, with the reason. */
  readonly rejected: readonly Pick<LockOnPath, 'keyState' | 'evidence'>[];
  /** The unpaired commands, for matching with other files. */
  readonly summary: FileSummary;
  /** Where the analysis gave up, and why. */
  readonly gaps: readonly Gap[];
  /** The explored paths of each entry point. */
  readonly traces: readonly Trace[];
}

export interface FileSummary {
  /** Keys that this file acquires and does not release. */
  readonly acquiredOnly: readonly LockOnPath[];
  /** Deletes of keys that this file does not acquire. */
  readonly deletedOnly: readonly Command[];
}
