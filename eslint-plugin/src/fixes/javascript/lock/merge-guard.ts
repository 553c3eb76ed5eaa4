export { findPlainCheck } from './check-branches.js';
export { removeRead } from './write/check.js';
