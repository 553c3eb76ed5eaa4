export { findWrapperDeclaration as findHome, mayBeRemoved } from './match/wrapper-declaration.js';
