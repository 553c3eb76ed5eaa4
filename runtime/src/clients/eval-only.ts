/** Mocks and wrappers that only have `eval`. It is called as ioredis defines it: `eval(script, keyCount, ...keys, ...args)`. */
import { systemClock } from '../clock.js';
import type { ClientAdapter } from './adapter.js';

export interface EvalOnlyClient {
  eval(script: string, keyCount: number, ...keysAndArgs: string[]): unknown;
}

export const evalOnly = (client: EvalOnlyClient): ClientAdapter => ({
  library: 'custom',
  clock: systemClock,
  keyPrefix: '',
  isOpaque: true,
  isClosed: () => false,
  connection: () => undefined,
  eval: async (script, keys, args) => await client.eval(script, keys.length, ...keys, ...args),
});
