export { suitsRuntime, ttlOf } from './command-operands.js';
