/** Test tools: race timelines for any lock functions, a fault proxy, test servers and `observe`. */
export { answerLockScripts, type AnswerOptions } from './doubles.ts';
export { drawTimeline, type DrawOptions } from './draw.ts';
export { startFaultProxy, type FaultProxy, type ReplyControl } from './fault-proxy.ts';
export { InMemoryRedis, type InMemoryRedisOptions } from './memory/index.ts';
export { VirtualClock } from './memory/virtual-clock.ts';
export { ForeignLockError } from './observe/error.ts';
export { observe, type ObserveOptions } from './observe/index.ts';
export type { Observer } from './observer.ts';
export {
  proveLock,
  type LockFunctions,
  type NotApplicable,
  type ProofOptions,
  type ProofReport,
  type TimelineProof,
} from './prove.ts';
export { proveModule, type ProveModuleOptions } from './prove-module.ts';
export {
  NoRedisServerError,
  startRedisServer,
  type RedisServer,
  type RedisServerOptions,
} from './redis-server.ts';
export {
  runTimeline,
  type LockUnderTest,
  type ObservedStep,
  type RunOptions,
  type TimelineReport,
} from './run.ts';
export { fromSection, functionsOfSection, type Entered, type Section } from './sections.ts';
export { lateReleaseTimeline, timelines, type Actor, type Step, type Timeline } from './timelines.ts';
