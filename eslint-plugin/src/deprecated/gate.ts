/** The `eslint-plugin-lockproof/gate` sub-path. */
// eslint-disable-next-line @typescript-eslint/no-deprecated -- released name
export { LANGUAGES, textMatters } from './map.js';
export { mayContainLock, namesIn } from '../workspace/prefilter.js';
