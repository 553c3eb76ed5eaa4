/** The `eslint-plugin-lockproof/gate` sub-path. */
// eslint-disable-next-line @typescript-eslint/no-deprecated -- released name
export { textMatters } from './deprecated.js';
export { LANGUAGES, mayContainLock, namesIn } from './prefilter.js';
