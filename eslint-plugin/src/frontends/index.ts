/** The parsers for languages beside JavaScript. Each is loaded with its grammar when somebody has such files. */
export { loadGo } from './go/index.js';
export { loadJava } from './java/index.js';
export { loadPython } from './python/index.js';
