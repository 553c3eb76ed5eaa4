/** Values that scripts and clients share. */

/** Starts each client's wake-up channel. A lock that is reserved for a woken client holds the channel instead of a token. */
export const CHANNEL_PREFIX = 'lockproof:';
/** For clients that PUBLISH may not count, because they can be subscribed on another Cluster node. */
export const REMOTE_CHANNEL_PREFIX = `${CHANNEL_PREFIX}far:`;

/** How long a free lock is reserved for the woken client. Short, because that client may have crashed. */
export const RESERVATION_MS = 100;
/** How long a queue outlives the last attempt. */
export const QUEUE_TTL_MS = 60_000;

/** The highest `urgency` of a busy reply, which makes a client poll at its fastest rate. */
export const MAX_URGENCY = 30;

/** The reply of a release after which the client should let pollers go first. */
export const RELEASED_TO_POLLERS = 2;

/** Precedes a lock's value in a reply, so that @upstash/redis does not parse the value as JSON. */
export const VALUE_MARK = '~=';

/** The argument by which an acquire that does not wait creates no queue. */
export const ONLY_JOINS = 'join';

/** How a waiting client finds out that the lock is free. A quorum client polls, because it cannot use one server's reservation. */
export type WaitMode = 'wake' | 'poll';
