/** Seeded samples of large sets of cases. `FULL=1` or `SHARE=1` takes all cases, and `SEED=2` takes others. */
import { draw } from '../../scripts/quality/draw.ts';

const { SHARE, FULL } = process.env;

/** True if the case with these labels is in the sample. @param share the sample's default size, from 0 to 1 */
export const isInShare = (share: number, ...labels: string[]): boolean =>
  draw(...labels) < Number(SHARE ?? (FULL ? 1 : share));
