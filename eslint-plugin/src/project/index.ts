export { canResolve, installedMajor, moduleTypeOf } from './packages.js';
