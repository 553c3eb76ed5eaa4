/** A quorum of real servers whose votes do not depend on how fast these reply. */
import type { Redis } from 'ioredis';
import type { RedisClient } from 'lockproof';
import { VirtualClock } from 'lockproof/testing';
import { ADAPTER } from '../../runtime/src/clients/adapter.ts';
import { adapterOf } from '../../runtime/src/clients/index.ts';

/**
 * If the first replies disagree, a vote waits 50 ms for the others, which a busy machine does not ensure. On a clock that stands
 * still, it waits until they come. A test needs this whenever its servers differ about a key.
 */
export const patientQuorum = (clients: readonly Redis[], clock = new VirtualClock()): RedisClient =>
  clients.map((client) => ({ [ADAPTER]: { ...adapterOf(client), clock } }));
