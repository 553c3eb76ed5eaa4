/**
 * A helper that nothing in the project calls gets its token from future callers, so they must be able to obtain it. Here they cannot:
 *
 *     async lock() { await this.attempt(randomUUID()); }
 *     async unlock(token) { await releaseLease(redis, this.key, token); }
 */
import { isAcquire, type Site } from '../../project/description/sites/index.ts';
import {
  isInWholeRequest,
  listOrigins,
  mayShareKey,
  searchSites,
} from '../../project/description/sites/origins.ts';
import { spanOf } from '../../semantic/sources.ts';
import type { FixRequest } from '../request.ts';
import { decline, type Draft } from '../draft/index.ts';
import type { Verifiers } from '../draft/verify.ts';

/** @throws {Obstacle} if a release or renewal asks for a token that its acquire keeps to itself */
export function assertTokenIsObtainable(
  { file, lock }: Pick<FixRequest, 'file' | 'lock'>,
  { signatures = [], moved }: Draft,
  verifiers: Verifiers,
): void {
  // The move of one request leaves the token optional.
  if (!lock || moved || signatures.length === 0) return;
  const takesToken = ({ helper }: Site): boolean => {
    const own = helper && spanOf(helper.fn);
    return signatures.some(({ path, range }) => path === own?.path && range[0] === own.range[0]);
  };
  const keepsToken = (acquire: Site): boolean =>
    !takesToken(acquire) && !verifiers.forNode(acquire.call)?.sharesToken(acquire.call);
  const origins = searchSites(file, lock).flatMap(listOrigins);
  for (const site of origins.filter((one) => !isAcquire(one) && !isInWholeRequest(one) && takesToken(one))) {
    const acquires = origins.filter((one) => isAcquire(one) && mayShareKey(one, site));
    // A lock that its own request does not end needs this helper. Otherwise new callers may use the helper of any acquire.
    const unended = acquires.filter((one) => !isInWholeRequest(one)).find(keepsToken);
    const hidden = unended ?? (acquires.every((one) => !one.inner && keepsToken(one)) && acquires[0]);
    if (hidden) decline('tokenNotHandedOut', hidden.call);
  }
}
