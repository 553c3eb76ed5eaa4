export { crossCheck } from './key-search/index.js';
export { findReferences } from './key-search/references.js';
