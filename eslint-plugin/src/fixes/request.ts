import type { Finding } from 'lockproof-engine';
import type { Lock } from '../locks/index.js';
import type { OpenFile } from '../project/open-file.js';
import type { Node } from '../support/types.js';

/** A rule's report, as far as a fix depends on it. */
export interface FixRequest {
  readonly file: OpenFile;
  readonly messageId: string;
  readonly node: Node;
  readonly lock?: Lock | undefined;
  /** Absent for reports that come from syntax alone. */
  readonly finding?: Finding | undefined;
}
