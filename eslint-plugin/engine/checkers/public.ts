export type { DefectDetails } from '../knowledge/defects.js';
export { findTtlArguments } from './ordering/ttl-arguments.js';
export { SHORTEST_TTL_MS } from './ordering/ttl-unit.js';
export { isInErrorHandler } from './ordering/failing-work.js';
export { callStack } from '../explore/key-context.js';
export { mayWrite } from '../knowledge/writes.js';
export { runRival } from './two-requests/rival.js';
export { isStartedSideBySide } from './two-requests/references.js';
export { replayWithEqualValue } from './unique-token.js';
