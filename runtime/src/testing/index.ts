/** Test tools: race timelines for any lock functions, a fault proxy, test servers and `observe`. */
export * from './deprecated.js';
export { answerLockScripts, type AnswerOptions } from './doubles.js';
export { drawTimeline, type DrawOptions } from './draw.js';
export { startFaultProxy, type FaultProxy, type ReplyControl } from './fault-proxy.js';
export { InMemoryRedis, type InMemoryRedisOptions } from './memory/index.js';
export { VirtualClock } from './memory/virtual-clock.js';
export { ForeignLockError } from './observe/error.js';
export { observe, type ObserveOptions } from './observe/index.js';
export type { Observer } from './observer.js';
export {
  proveLock,
  type LockFunctions,
  type NotApplicable,
  type ProofOptions,
  type ProofReport,
  type TimelineProof,
} from './prove.js';
export { proveModule, type ProveModuleOptions } from './prove-module.js';
export {
  NoRedisServerError,
  startRedisServer,
  type RedisServer,
  type RedisServerOptions,
} from './redis-server.js';
export {
  runTimeline,
  type LockUnderTest,
  type ObservedStep,
  type RunOptions,
  type TimelineReport,
} from './run.js';
export { fromSection, functionsOfSection, type Entered, type Section } from './sections.js';
export { lateReleaseTimeline, timelines, type Actor, type Step, type Timeline } from './timelines.js';
