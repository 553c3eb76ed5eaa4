/** What names say: names are weak evidence, asked only together with structure. */

/** Not of block, clock, a lockout, somebody who is locked out. */
const LOCK = String.raw`(?<![bcfv]|pad)lock(?!out|down|smith|er?room|ed(?:$|[^a-z])|screen|chain)`;
/** lock, mutex, lease, leader … as a word part; not release, leaderboard. */
const LOCK_WORD = new RegExp(`${LOCK}|mutex|(?<!re|p)lease(?!d)|leader(?!board)|exclusive`, 'i');
const RELEASE_NAME = new RegExp(
  `release|unlock|^un(?!der)\\w*lock$|^free|^drop|^give|relinquish|^yield|resign|^leave|^__a?exit__$|^(?:done|unset)|(?:del|delete|remove|clear|end|finish|stop|cleanup).*${LOCK}`,
  'i',
);
const ACQUIRE_NAME = new RegExp(
  `ac?quire|(?<!un)${LOCK}|^take|^(?:handle|on|try)?_?hold|^obtain|^grab|campaign|^elect|exclusive|mutex|^__a?enter__$`,
  'i',
);
const RENEW_NAME = /extend|renew|refresh|heart_?beat|keep_?alive|prolong|touch|watch_?dog|beat|expire/i;
const FORCED_NAME =
  /force|admin|steal|take_?over|orphan|reset|purge|(?<!release_?)all$|pattern|prefix|flush|stale|expired|cleanup(?!.*lock)/i;
const GENERIC_NAME =
  /^_?(?:redis|cache|kv|safe)?_?(?:del|delete|remove|unlink|clear|invalidate|evict|p?expire(?:at)?|set_?(?:expir\w+|ttl)|flush|destroy|purge|reset|forget|bust|touch|consume)(?:from)?(?:key|keys|cache|redis|many|all|bypattern|pattern|byprefix)?(?:async)?$/i;

/** What a SET NX is for when it is no lock: a record that something happened, or a throttle. */
const MARKER_WORD =
  /dedup|idempot|replay|cool_?down|throttle|nonce|debounce|rate_?limit|seen|notified|processed|once(?<!lock\w*)|otp|verification|window|online|presence|resend|\bsms|captcha/i;

/** What a key says while somebody is at work. */
const BUSY_WORD =
  /busy|running|processing|executing|syncing|refreshing|generating|in[_-]?(?:progress|flight)|single_?flight/i;

/** A `JobLock` is no block. */
const apart = (text: string): string => text.replaceAll(/(?<=[bcfv])(?=Lock)/g, '_');

export const isHeartbeatWord = (text: string): boolean =>
  /heart_?beat|alive|last_?(?:seen|active)/i.test(text);
export const isBusyWord = (text: string): boolean => BUSY_WORD.test(text);
/** A function that runs when the work has not been done. */
export const isFailureName = (name: string): boolean =>
  /fail|error|roll_?back|abort|cancel|retry/i.test(name);
export const isMarkerWord = (text: string): boolean => MARKER_WORD.test(text);
/** Where accounts are locked out, `unlock` lets somebody in again. */
export const hasLockWord = (text: string | null | undefined): boolean =>
  !!text && LOCK_WORD.test(apart(text)) && !/lock_?out/i.test(text);
/** What the code calls a key: `lockKey`; not `lockedKey`, for somebody who is locked out. */
export const isLockKeyName = (name: string): boolean =>
  hasLockWord(name) && !isMarkerWord(name) && !/locked/i.test(name);
export const isReleaseName = (name: string | null | undefined): boolean =>
  !!name && RELEASE_NAME.test(apart(name));
export const isAcquireName = (name: string | null | undefined): boolean =>
  !!name && ACQUIRE_NAME.test(apart(name));
export const isRenewName = (name: string | null | undefined): boolean => !!name && RENEW_NAME.test(name);
/** It takes the lock from its holder, and says so. */
export const isTakeoverName = (name: string | null | undefined): boolean =>
  !!name && /force|admin|steal|take_?over/i.test(name);
/** A release that is meant to take the lock from its holder: for administrators and cleaners. */
export const isForcedName = (name: string | null | undefined): boolean => !!name && FORCED_NAME.test(name);
/** What stands for a held lock: `lock`, `existingLock`, `lease`; not `lockKey`. */
export const isLockName = (name: string): boolean => /(?:^|[a-z_])(?:lock|lease|mutex|handle)$/i.test(name);
/** The end of a record, not of the work on it. */
export const isRemovalName = (name: string): boolean => /^(?:del|delete|remove|destroy)/i.test(name);
/** A pass-through such as `del(key)` of a cache service, which says nothing about locks. */
export const isGenericName = (name: string | null | undefined): boolean => !!name && GENERIC_NAME.test(name);
/** What a Redis client is called, or a cache around one. */
export const isClientName = (name: string): boolean => /redis|cache|client|kv|store|valkey/i.test(name);
/** `startImport` and `finishImport`: something lasts from one to the other. */
export const isStartAndEnd = (first: string, second: string): boolean =>
  /^(?:try_?)?(?:start|begin|enter)/i.test(first) && /^(?:finish|end|exit)/i.test(second);
/** What a cache calls its other commands. */
export const isStoringName = (name: string): boolean =>
  /^(?:add|put|putIfAbsent|save|write|touch)$/.test(name);
/** It deletes a lock on purpose, whoever holds it: `forceUnlock`, or `deleteRoom` with all keys of the room. */
export const isSweepName = (name: string): boolean =>
  isForcedName(name) ||
  (/^(?:delete|destroy|evict)_?[A-Za-z]{4}/.test(name) &&
    !isGenericName(name) &&
    !/lock|hold|lease|mutex|leader/i.test(name));

/** A name that says no more than that a lock is given back. */
export const isUnlockName = (name: string): boolean =>
  /^_?(?:unlock|release(?:redis|distributed)?lock)$/i.test(name);

/** What a function calls the token that it is handed. */
export const isTokenName = (name: string): boolean =>
  /^(?:token|owner|holder)(?:_?id)?$|lock_?(?:token|id|value)$/i.test(name);
