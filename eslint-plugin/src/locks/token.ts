/** What the analysis has shown about a lock's token. */
import {
  isTokenAdvice,
  isTokenDefect,
  tokenOf,
  type Basis,
  type BasisName,
  type Finding,
  type KeyState,
  type Token,
} from 'lockproof-engine';

export interface LockToken extends Token {
  /**
   * - `acquisition`: each acquisition has its own value
   * - `caller`: that depends on the callers, who pass the value or create the object that has it
   * - `shared`: two requests store the same value, or keep it in one place
   * - `unknown`: its source could not be followed
   */
  readonly lifetime: 'acquisition' | 'caller' | 'shared' | 'unknown';
}

const UNKNOWN: ReadonlySet<BasisName> = new Set([
  'calledOnce',
  'overlapNotFollowed',
  'tokenIsData',
  'tokenNotFollowed',
]);
const UP_TO_CALLERS: ReadonlySet<BasisName> = new Set([
  'callerToken',
  'objectPerRequest',
  'releaseOnly',
  'singleHolder',
  'stableOwner',
]);

export function describeToken(
  keyState: KeyState,
  findings: readonly Finding[],
  bases: readonly Basis[],
): LockToken {
  const token = tokenOf(keyState);
  const restsOn = (names: ReadonlySet<BasisName>): boolean => bases.some(({ name }) => names.has(name));
  const defects = findings.filter(({ defect }) => isTokenDefect(defect));
  if (defects.some((finding) => !isTokenAdvice(finding.defect, finding.keyState)))
    return { ...token, isOwn: false, lifetime: 'shared' };
  if (restsOn(UNKNOWN)) return { ...token, isOwn: false, lifetime: 'unknown' };
  const isOwn = token.isOwn && defects.length === 0;
  return { ...token, isOwn, lifetime: restsOn(UP_TO_CALLERS) ? 'caller' : 'acquisition' };
}
