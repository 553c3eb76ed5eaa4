/** Earlier names of `lockproof/testing`. They are apart from the main entry's, which must load without Node. */
import { lateReleaseTimeline } from './timelines.ts';

/** @deprecated Use {@link lateReleaseTimeline}. */
export const foundingTimeline = lateReleaseTimeline;
