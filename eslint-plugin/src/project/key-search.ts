export { findKeyFiles, findLiteralFiles } from './key-search/files.js';
export { literalPartsOf } from '../semantic/key-patterns.js';
