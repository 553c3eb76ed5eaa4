/** The facts that a violation rests on. Each stands alone: a blind DEL is wrong wherever the reply of the acquire goes. */
export type Fact =
  /** The acquire has no other options than those that the run has seen. */
  | 'optionsRead'
  /** A request goes on although its acquire was refused. */
  | 'refusalIgnored'
  /** A holder goes on although a renewal or a read has told it that the key is another's. */
  | 'lossIgnored'
  /** The later request of a hold does not ask who owns the key. */
  | 'ownerUnchecked'
  /** Nothing looks at the reply of a release. */
  | 'releaseUnchecked'
  /** Nothing releases the lock. */
  | 'neverReleased'
  /** Nothing stops a timer. */
  | 'timerRuns'
  /** A release is given another key or value than the acquire. */
  | 'operandsDiffer'
  /** The stored value is what the run has seen being made. */
  | 'valueKnown'
  /** The request that acquires also ends the lock. A hold or a leadership would not have these defects. */
  | 'isSection'
  /** The release is sent before the work has ended. */
  | 'releasedEarly'
  /** The runs have gone on to their end. No other fact covers what the defect misses in them, such as a renewal. */
  | 'runsEnded';
