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
  /** `shared` if two requests are shown to store the same value, or to keep it in one place. */
  readonly lifetime: 'acquisition' | 'shared';
}

/** With one of these, the token's source could not be followed. */
const UNKNOWN: ReadonlySet<BasisName> = new Set([
  'calledOnce',
  'overlapNotFollowed',
  'tokenIsData',
  'tokenNotFollowed',
]);

export function describeToken(
  keyState: KeyState,
  findings: readonly Finding[],
  bases: readonly Basis[],
): LockToken {
  const token = tokenOf(keyState);
  const defects = findings.filter(({ defect }) => isTokenDefect(defect));
  const isShared = defects.some((finding) => !isTokenAdvice(finding.defect, finding.keyState));
  const isOwn = token.isOwn && defects.length === 0 && !bases.some(({ name }) => UNKNOWN.has(name));
  return { ...token, isOwn, lifetime: isShared ? 'shared' : 'acquisition' };
}
