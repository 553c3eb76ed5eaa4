import { createHash } from 'node:crypto';

export const SEED = process.env.SEED ?? '1';

/** A number in [0, 1) that depends only on the seed and the labels, so that a new case leaves the other choices alone. */
export const drawWith = (seed: string, ...labels: string[]): number =>
  createHash('sha256')
    .update([seed, ...labels].join('\0'))
    .digest()
    .readUInt32BE() /
  2 ** 32;

/** Draws with the environment's `SEED`. */
export const draw = (...labels: string[]): number => drawWith(SEED, ...labels);
