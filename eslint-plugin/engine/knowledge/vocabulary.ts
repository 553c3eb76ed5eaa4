/**
 * The name heuristics of all stages and languages. Names are split into words first, so `concert` does not match `once`, nor `block`
 * `lock`. They are weak evidence: the classifier ranks behaviour above them.
 */
import { pure } from '../caches.ts';

type NameTest = (name: string | null | undefined) => boolean;

/** Lower-case compounds such as `redislock` and `lockkey`, which have no separator to split at. */
const LOCK_COMPOUND =
  /\b(redis|red|d|dist|distributed|try|get|set|del|acquire|release|spin|r|w|rw|read|write|job|task|cron|sync|run|file)?(locks?|mutex)(key|name|id|prefix|token|value)?\b/g;

/** Turns `tryJobLock`, `TRY_JOB_LOCK` and `try:joblock` into `try job lock`. */
const splitWords = pure((name) =>
  (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? [])
    .join(' ')
    .toLowerCase()
    .replaceAll(LOCK_COMPOUND, '$1 $2 $3')
    .replaceAll(/ +/g, ' ')
    .replaceAll(/\bun lock/g, 'unlock')
    .trim(),
);

/** Builds a test from regular expressions over space-separated words. Each alternative must match whole words. */
export function words(...alternatives: string[]): NameTest {
  const pattern = new RegExp(String.raw`\b(?:${alternatives.join('|')})\b`);
  return (name) => !!name && pattern.test(splitWords(name));
}

const LOCK = 'lock(?:s|er|ing|able)?(?! (?:out|down|screen|room)\\b)';
const LOCK_NOUN = `${LOCK}|mutex(?:es)?|leases?|leader(?:ship)?(?! board)|exclusive(?:ly)?`;
const TAKEOVER = 'force[d]?|forcibly|admin|steal|take ?over';

// Keys and variables

const hasLockNoun = words(LOCK_NOUN);
/** With the pinyin of 加锁, 解锁 and 释放锁. `suo` alone also spells other words. */
const hasLockVerb = words('unlock', '(?:jia|jie|shi ?fang) ?suo');
const hasLockoutWord = words('lock ?outs?');

/** Names that mention an account lockout do not count: there, `unlock` readmits a user. */
export const hasLockWord: NameTest = (name) =>
  (hasLockNoun(name) || hasLockVerb(name)) && !hasLockoutWord(name);

/** The other uses of SET NX: deduplication, throttling, one-time codes and presence. */
export const isMarkerWord = words(
  'de ?dup\\w*|suppress\\w*|idempot\\w*|replay|nonces?|seen|notified|processed|(?<!lock )once',
  'cool ?downs?|throttl\\w+|debounc\\w+|rate ?limit\\w*|window',
  'otp|verification|resend|sms|captcha|online|presence',
);

/** For a key's text or variable. `unlock` does not count here: keys such as `level_unlock` are application data. */
export const namesLockKey: NameTest = (name) => hasLockNoun(name) && !hasLockoutWord(name);

export const isLockKeyName: NameTest = (name) => namesLockKey(name) && !isMarkerWord(name);

const isLockPhrase = words('^(?:locks?|mutex)|(?:locks?|mutex|lease|leader)(?: key)?$');

/** True for `job:lock:7` and `sync_lock`, but not for `lease_reminder:7`, where the word only qualifies another noun. */
export const hasLockSegment: NameTest = (pattern) => !!pattern?.split(/[:*/]/).some(isLockPhrase);

/** A variable that holds a lock's key or a part of it, such as `lockName`, but not `lockPeriod`. */
export const isLockKeyPart = words(
  `(?:${LOCK_NOUN})(?:$|.* (?:keys?|names?|id|prefix|suffix|path|resource))`,
);

/** A function that may return a key, such as `orderKey` and `orderLock`. */
export const isKeyBuilderName: NameTest = (name) => endsWithKey(name) || isLockKeyPart(name);

const endsWithKey = words('key(?: (?:for|of)\\b.*)?$');

/** A variable that holds an acquired lock, such as `existingLock`, but not `lockKey`. */
export const isLockName = words('(?:lock|lease|mutex|handle)$');

export const isTokenName = words('^(?:token|owner|holder)(?: ?id)?$', 'lock (?:token|id|value)$');

/** A value that may identify one acquisition or one process, as opposed to a business entity. */
export const isOwnerName = words(
  '\\w*(?:token|uuid|value)s?|nonce|secret|random|identifier|identity|correlation|trace(?:id)?',
  'owner\\w*|holder|locker|lease|(?:locked|acquired|claimed|held) ?by',
  '(?:instance|worker|processor|consumer|runner|executor|server|replica|master|machine)(?:id)?',
  '(?:lock|node|pod|process|request|run|execution) ?id|pod ?name',
);

export const isBusinessName = words('(?:\\w*id|key|no|\\w*name|code)$|num(?:ber)?|email|user');

/** Somebody who can own a hold, or the id of anything, such as a cart. */
export const isPartyName = words(
  'user|owner|holder|customer|client|buyer|guest|member|player|account|session|socket|agent|e?mail|phone',
  'u?id$',
);

export const isTimeName = words('(?:time(?:stamp)?|now|date)$');

export const isDurationName = words('(?:time ?out|ttl|get property|to millis)$');

export const isBusyWord = words(
  'busy|running|processing|executing|syncing|refreshing|generating',
  'in ?(?:progress|flight)|single ?flight',
);

export const isHeartbeatWord = words('heart ?beats?|(?:keep)?alive|last ?(?:seen|active)');

/** A key that records a state, such as `thread:7:locked`. */
export const isLockedState = words('locked$');

export const isClientName = words('\\w*(?:redis|valkey|cache|client|kv|store)\\w*', 'rdb');

// Functions

const hasAcquireWord = words(
  `(?:re|try)?ac?quire\\w*|${LOCK}|mutex|exclusive(?:ly)?|campaign`,
  '^(?:take|obtain|grab|elect(?:ion)?)|^(?:(?:handle|on|try) )?hold',
);

export const isAcquireName: NameTest = (name) => hasAcquireWord(name) || /^__a?enter__$/.test(name ?? '');

export const isReleaseName = words(
  'released?|unlock|relinquish|resign|^un .*lock$',
  '^(?:free|drop|give|yield|leave|done|unset)|^(?:a?exit|close|dispose)$',
  `(?:del|delete|remove|clear|end|finish|stop|clean ?up) (?:.* )?${LOCK}`,
);

export const isRenewName = words(
  'extend|renew(?:al|er)?|refresh|prolong|touch|p?expire',
  '(?:heart)?beat|keep ?alive|watch ?dog',
);

const startsWithAcquireVerb = words('^(?:try|acquire|lock)');

/** A function whose only job is to acquire, such as `tryLock` or `lockSeats`. */
export const isLockFunctionName: NameTest = (name) => startsWithAcquireVerb(name) && isLockKeyName(name);

/** A function that says by its name that it can be refused, unlike `lockAccount`. */
export const isAttemptName = words('^(?:try|ac?quire|obtain)');

/** A function whose only job is to release. */
export const isUnlockName = words('^(?:unlock|release (?:redis |distributed )?lock)$');

/** A function that runs a callback under a lock. */
export const isWithLockName = words('^(?:(?:run )?with (?:.* )?lock|using)$');

/** Names that are taken for an acquire or a release when the function's code cannot be read. */
export const isWrapperAcquireName = words(
  '^(?:(?:try|acquire|obtain|take|claim) (?:.* )?lock|lock(?: key)?|acquire)$',
);
export const isWrapperReleaseName = words('^(?:(?:release|free|drop) (?:.* )?lock|release)$|^unlock');

/** The roles within a module that is known to implement a lock. There, a prefix is enough, and an exact name is preferred. */
export const LOCK_API_NAMES: Readonly<
  Record<'acquire' | 'release' | 'renew' | 'section', { exact: RegExp; like: RegExp }>
> = {
  acquire: {
    exact: /^(?:acquire|tryAcquire|lock|tryLock)$/,
    like: /^(?:try)?(?:acquire|lock|take|obtain|grab|claim)|^get\w*lock/i,
  },
  release: { exact: /^(?:release|unlock)$/, like: /^(?:release|unlock|free|drop)|^(?:del|remove)\w*lock/i },
  renew: { exact: /^(?:renew|extend)$/, like: /^(?:renew|extend|refresh|prolong)/i },
  section: {
    exact: /^(?:withLock|section|using)$/,
    like: /^(?:with\w*(?:lock|lease)|run\w*(?:exclusive|lock)|using|synchronized)/i,
  },
};

const isStartName = words('^(?:try )?(?:start|begin|enter)');
const isEndName = words('^(?:finish|end|exit)');

/** A pair such as `startImport` and `finishImport`. */
export const isStartAndEnd = (first: string, second: string): boolean =>
  isStartName(first) && isEndName(second);

/** A request that gives a hold up, or the state in which it leaves its record. */
export const isCancellationName = words(
  'cancel\\w*|abandon\\w*|abort\\w*|expir(?:e[ds]?|y|ation)|time[d]? ?out|sweep\\w*|reap\\w*|clean\\w*|purge|stale',
  'release[ds]?|un(?:lock|hold|reserve|select|claim|assign)\\w*|deselect|free[d]?|available|give (?:up|back)|drop|leave|vacate',
  'delete|remove|clear|reset|discard|withdraw|revoke|reject\\w*|declin\\w+|refund\\w*|void|fail\\w*|roll ?back|undo',
  'disconnect\\w*|close|stop|log ?out',
);

/** A request that turns a hold into what it was taken for. */
export const isCompletionName = words(
  'confirm\\w*|pay|paid|check ?out|book(?:ed)?|buy|purchase[d]?|sell|sold|complete[d]?|finali[sz]e|commit|settle|redeem',
);

/** A function that throws unless its check holds. */
export const isValidationName = words(
  '^(?:assert|ensure|require|validate|verify|check)',
  'or (?:throw|fail)$',
);

export const isStopName = words('stop|shut ?down|destroy|step down|abdicate|quit|^end$');

export const isFailureName = words('fail\\w*|errors?|roll ?back|abort\\w*|cancel\\w*|retry');

export const isFailureHandlerName = words('^(?:fall ?back|on (?:error|fail(?:ure|ed)?))$');

export const isShutdownName = words('^(?:clean ?up|destroy)$');

export const isSendName = words('(?:re)?send\\w*|e?mail\\w*|sms');

/** A pass-through such as a cache service's `del(key)`, which serves any key. */
export const isGenericName = words(
  '^(?:redis|cache|kv|safe)? ?' +
    '(?:del|delete|remove|unlink|clear|invalidate|evict|p? ?expire(?: ?at)?|set ?(?:expir.+|ttl)|flush|destroy|purge|reset|forget|bust|touch|consume)' +
    '(?: from)? ?(?:keys?|cache|redis|many|all|(?:by )?pattern|by prefix)?(?: async)?$',
);

export const isStoringName = words('^(?:add|put|put if absent|save|write|touch)$');

// Deliberate releases

/** A function that takes a lock from its holder. */
export const isTakeoverName = words(TAKEOVER);

/** A takeover, or maintenance such as `purgeStaleLocks`. */
export const isForcedName = words(
  TAKEOVER,
  'orphan\\w*|reset|purge|flush\\w*|stale|expired|pattern|prefix|(?<!release )all$|clean ?up(?!.*lock)',
);

/** Drops the words that name the lock itself: beside `enterAdminExport`, the `admin` of `releaseAdminExportLock` means no takeover. */
export function withoutWordsOf(lockNames: string, name: string): string {
  const ofLock = splitWords(lockNames).split(' ');
  const namesLock = (word: string): boolean =>
    isForcedName(word) && !isForceFlag(word) && ofLock.includes(word);
  return splitWords(name)
    .split(' ')
    .filter((word) => !namesLock(word))
    .join(' ');
}

export const isForceFlag = words('^(?:forced?|flush)');

export const isBulkReleaseName = words('^(?:clear|release|remove|delete) all');

export const isBreakName = words('^(?:clear|break)');

export const isRemovalName = words('^(?:del|delete|remove|destroy)');

const deletesEntity = words('^(?:delete|destroy|evict) (?!.*holds?\\b)\\w+');

/** A forced release, or a function such as `deleteRoom` that removes an entity with all its keys. */
export const isSweepName: NameTest = (name) =>
  isForcedName(name) || (deletesEntity(name) && !isGenericName(name) && !hasLockWord(name));

/** A fix adds it to the name of a wrapper, for the copy that compares the token: `delIfOwner`. */
export const OWNER_SUFFIX = 'IfOwner';

/** A value that a user presents once. */
export const isSecretName = words('code|pin|secret|token|state|challenge|hash|password');

/** Methods that hand a job or a message to another request. */
export const isSendingName = words(
  'add|enqueue|send|publish|dispatch|schedule|produce|trigger|[lr]? ?push|xadd',
);

/** True for a function that counts, such as `countUsers`, `estimatedSize` or Redis's `llen`. */
export const isCountName = words('^count', '(?:count|length|size|total|[hlx]len|[sz]card)$');

/** True for a function whose product outlives the call, such as `enqueue`, `createSandbox` or `startSession`. */
export const createsLastingThing = words(
  '^(?:add|set)$',
  '^(?:create|launch|provision|start)',
  'enqueue\\w*|schedule\\w*',
);
