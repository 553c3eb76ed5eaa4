/** Loaders for the Go, Java and Python parsers. Each grammar is loaded on demand. */
export { loadGo } from './go/index.ts';
export { loadJava } from './java/index.ts';
export { loadPython } from './python/index.ts';
