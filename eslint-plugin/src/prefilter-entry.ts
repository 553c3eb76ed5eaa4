/** The `eslint-plugin-lockproof/gate` sub-path. */
// eslint-disable-next-line @typescript-eslint/no-deprecated -- released name
export { LANGUAGES, textMatters } from './deprecated.js';
export { mayContainLock, namesIn } from './prefilter.js';
