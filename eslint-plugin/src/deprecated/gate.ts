/** The `eslint-plugin-lockproof/gate` sub-path. */
// eslint-disable-next-line @typescript-eslint/no-deprecated -- released name
export { LANGUAGES, textMatters } from './map.ts';
export { mayContainLock, namesIn } from '../workspace/prefilter.ts';
