export { hasSameKey } from './route/same-key.js';
export { connect, isAcquire, needsToken, pairedSitesOf, type Site } from './route/sites.js';
