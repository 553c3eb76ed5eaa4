/** The order in which the findings of a file are fixed. */
import type { Finding } from '../project/records.js';

const isCheck = ({ messageId }: Finding): boolean =>
  messageId === 'compareInClient' || messageId === 'compareThenRenew';

/** The fix of a client-side check may pass on the value that it read, which rules out a new token. So checks go last. */
export const inFixOrder = (findings: readonly Finding[]): Finding[] =>
  findings.toSorted((a, b) => Number(isCheck(a)) - Number(isCheck(b)));
