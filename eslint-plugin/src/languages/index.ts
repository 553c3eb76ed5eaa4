/** Loaders for the Go, Java and Python parsers. Each grammar is loaded on demand. */
export { loadGo } from './go/index.js';
export { loadJava } from './java/index.js';
export { loadPython } from './python/index.js';
