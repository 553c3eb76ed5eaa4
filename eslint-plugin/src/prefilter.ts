/**
 * Which files are looked at? Only those whose text holds anything that a rule could speak about: every rule stops here for the others.
 * The receiver's name proves little (`cache`, `kv`, `client` may all be Redis), so the gate asks for locks and for commands.
 */

/**
 * What takes a lock: something named like one, a SET with NX, a script. Plain words, since each file is searched for them; what
 * goes before a word is looked at only where it was found. Not of `block`, `clock`, `release` and `please`.
 */
const LOCK =
  /lock(?<![bcBC]lock|[dD]eadlock)|Lock|LOCK(?<![BC]LOCK)|lease(?<!(?:[rR]e|[pP])lease)|Lease|LEASE(?<!RELEASE)|[mM]utex|MUTEX|[lL]eader|LEADER|[eE]xclusive|EXCLUSIVE|[rR]unning[\w:'"`-]|Running(?<=\wRunning)|RUNNING|[pP]rocessing[\w:'"`-]|Processing(?<=\wProcessing)|PROCESSING|[iI]n[_-]?[pP]rogress|IN_PROGRESS|:(?:busy|refreshing|syncing|generating|in[_-]?flight)|[nN][xX]|onlyIfDoesNotExist|redis\.p?call|[iI]f(?:NotExists?|Absent)[(:]/;

/** Commands that can make a lock without any of these words; not in a client of the house, which passes on commands of all kinds. */
const ASKS = /\.(?:eval(?:[sS]ha)?(?:Async)?|incr|get[sS]et|exists)\(/;
const IS_CLIENT = / h[sS]et\(.*\{\r?$/m;

const takes = (text: string): boolean => LOCK.test(text) || (ASKS.test(text) && !IS_CLIENT.test(text));

/** What gives a lock back, extends it, or can be wrong by itself. */
const ACT =
  /[.'"`](?:del|unlink|delex|delifeq|p?expire(?:at)?|eval|evalsha|fcall)(?:_?ro|Async|Buffer)?\b(?!\(\))(?<!on\(.unlink)|\.release\w*\((?!\))|\W(?:release|unlock)\w*\([^)\s]|If(?:NotExists?|Absent)[(:]|\W(?:nx\b|setnx|onlyIfDoesNotExist|define(?:Command|Script)|redis\.p?call|invokeScript|redlock|redsync|redislock|ioredis-lock|redis-semaphore|redisson|lockproof)|\W(?:del|remove|invalidate)\w*\([^)]{0,80}lock|\.set(?:ex)?\([^)]{0,80}(?:(?<![bc])lock|mutex)/i;

/** The same in Python, where a lock may be a cache entry or an object of the client. */
const ACT_IN_PYTHON = /cache\.add\(|\.delete\(|(?:\.lock|\bLock|\b(?:release|unlock)\w*)\(\s*[^)\s]/;

/** The key of a lock, which a house's own client may get under any name. */
const KEY =
  /(?:(?<![bc])lock|mutex|in_?progress)_?(?:key|prefix)|(?<![bc])lock:['"`$\w]|:(?:lock|busy|running|refreshing|syncing|generating|in[_-]?flight)['"`:]/i;

const UNLOCKS = /\.un_?lock\w*\((?!\))/i;

const acts = (text: string): boolean =>
  ACT.test(text) ||
  KEY.test(text) ||
  (text.includes('def ') && /^[ \t]*(?:async )?def \w+\(.*:?$/m.test(text) && ACT_IN_PYTHON.test(text)) ||
  // In Go, a mutex of the process is given nothing: this is a helper for locks.
  (UNLOCKS.test(text) && /^package \w+$/m.test(text)) ||
  // In Java, as Spring calls it. In JavaScript any map has one.
  (text.includes('.delete(') && /^(?:package|import) [\w.]+;/m.test(text));

/** A script is judged where it is sent: a module that only exports its text has no function, and sends nothing. */
const CODE = /\) *\{|=>|await |def |eval|fcall|Command\(|Script\(|func /i;
const holdsOnlyScripts = (text: string): boolean =>
  text.includes('redis.call') && /^export(?: |s\.)/m.test(text) && !CODE.test(text);

/** Languages that are read as if they were JavaScript. */
export const LANGUAGES = {
  go: { name: 'Go', ending: 'go' },
  java: { name: 'Java', ending: 'java' },
  python: { name: 'Python', ending: 'py' },
} as const;

/** Pure form of the gate, for editors that look at a text before they parse it. */
export const mayContainLock = (text: string, names: readonly string[] = []): boolean =>
  (takes(text) && !holdsOnlyScripts(text) && acts(text)) || names.some((name) => text.includes(name));

/** The names that open the gate by themselves: those of a project's own clients and lock helpers. */
export const namesIn = (settings: {
  clients: readonly string[];
  wrappers: readonly { name: string }[];
}): string[] => [...settings.clients, ...settings.wrappers.map(({ name }) => name.split('.').at(-1) ?? name)];
