/** Seeded samples of large sets of cases. `FULL=1` or `SHARE=1` takes all cases, and `SEED=2` takes others. */
import { createHash } from 'node:crypto';

const { SEED = '1', SHARE, FULL } = process.env;

/** A number in [0, 1) that depends only on the seed and the labels, so that a new case leaves the other choices alone. */
export const draw = (...labels: string[]): number =>
  createHash('sha256')
    .update([SEED, ...labels].join('\0'))
    .digest()
    .readUInt32BE() /
  2 ** 32;

/** True if the case with these labels is in the sample. @param share the sample's default size, from 0 to 1 */
export const isInShare = (share: number, ...labels: string[]): boolean =>
  draw(...labels) < Number(SHARE ?? (FULL ? 1 : share));
