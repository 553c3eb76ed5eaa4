/** Seeded samples of large sets of cases. `npm run test:deep` takes all cases, and `SEED=2` takes others. */
import { draw } from '../../scripts/quality/draw.ts';
import { IS_DEEP } from './depth.ts';

/** True if the case with these labels is in the sample. @param share the sample's size, from 0 to 1 */
export const isInShare = (share: number, ...labels: string[]): boolean => IS_DEEP || draw(...labels) < share;
