/**
 * Decides from the text alone whether a file is worth parsing. It must show both a way to acquire a lock and an operation on one.
 * Receivers are ignored, because `cache`, `kv` and `client` may all be Redis.
 */
import { commandsOfKind, mayAcquireInLua, SET_IF_MISSING } from 'lockproof-engine/commands';
import { LIBRARY_NAMES } from 'lockproof-engine/libraries';
import { defineFact } from './text-facts.ts';

/**
 * Lock words; not `block`, `clock`, `release` or `please`. Every file is searched, so each alternative starts with a literal and looks
 * behind only after a match.
 */
const LOCK_WORD =
  /lock(?<![bcBC]lock|[dD]eadlock)|Lock|LOCK(?<![BC]LOCK)|lease(?<!(?:[rR]e|[pP])lease)|Lease|LEASE(?<!RELEASE)|[mM]utex|MUTEX|[lL]eader|LEADER|[eE]xclusive|EXCLUSIVE|uo(?<=(?:[jJ]i[ae]|[fF]ang)_?[sS]uo)/;

/** Words for a busy flag, NX and scripts. */
const OTHER_SIGN =
  /[rR]unning[\w:'"`-]|Running(?<=\wRunning)|RUNNING|[pP]rocessing[\w:'"`-]|Processing(?<=\wProcessing)|PROCESSING|[iI]n[_-]?[pP]rogress|IN_PROGRESS|:(?:busy|refreshing|syncing|generating|in[_-]?flight)|[nN][xX]|onlyIfDoesNotExist|ONLY_IF_NONE_EXIST|redis\.p?call|[iI]f(?:NotExists?|Absent|Missing)(?:[(:<]|(?<=set\w+)\w+[(<])/;

const LOCK = new RegExp(`${LOCK_WORD.source}|${OTHER_SIGN.source}`);

/** The opening parenthesis of a call, with the type arguments in front of it. */
export const OPEN_CALL = String.raw`(?:<[^()\n]{1,80}>)?\(`;

/** One argument and its comma. It ends with its call and is no object literal, which rules out maps and query builders. */
const ARGUMENT = String.raw`(?:[^,;(){}]|\$\{[^{}]*\}|\((?:[^;()]|\([^;()]*\)){0,160}\)){1,80},`;

/** A SET with a TTL and a further option, of which the first or the last is a name. That may be an NX from another file. */
const NAMED_OPTION = String.raw`set(?=${OPEN_CALL}(?:${ARGUMENT}){2}(?:\s*[\w.]+,${ARGUMENT}|(?:${ARGUMENT}){2}\s*[\w.]+,?\s*\)))`;

const AWAITED_SET = String.raw`set(?<=[=!(]\s{0,40}await [\w.#!?()\s]{1,120})`;
const CHAINED_SET = String.raw`set(?=${OPEN_CALL}(?:${ARGUMENT}){2}\s*[\w.]+,?\s*\)\s*\.then\()`;

/** The name that opens the arguments of a raw command. A client's own code builds its commands with `push` or a constructor. */
const RAW_COMMAND =
  /(?:EVAL|eval|DELE|DELI)(?<=(?<!push|\.Command)[([]\s{0,40}['"]\w{4})(?:SHA|sha|X|FEQ)?['"]/;

/**
 * Commands that can form a lock without any of those words, except in a client adapter that forwards every command. A SET whose reply
 * is read may get its options from another file.
 */
const CONDITIONAL = new RegExp(
  String.raw`\.(?:eval(?:[sS]ha)?(?:Async)?|del(?:[eE]x|[iI]f[eE]q)|incr|get[sS]et|exists|${AWAITED_SET}|${CHAINED_SET}|${NAMED_OPTION})${OPEN_CALL}`,
);
const IS_CLIENT = / h[sS]et\(.*\{\r?$/m;

/** A key that is read, set soon after, and deleted in a `finally`: a lock without NX, under any name. */
const READ_THEN_SET = new RegExp(
  String.raw`\.get${OPEN_CALL}((?:[^,()\n]|\([^()\n]{0,80}\)){1,80})\)[^]{0,400}?\.(?:set|p?set[eE]x)${OPEN_CALL}\s*\1,`,
  'g',
);

/** A SET that follows the test of a helper's answer, as in `if (await isBusy()) return`. */
const ASKED_THEN_SET = new RegExp(
  String.raw`if \(await [^]{0,400}?\.(?:set|p?set[eE]x)${OPEN_CALL}\s*([\w.]{1,80}),`,
  'g',
);

/** Faster than `includes`, which stops at every `f`. */
const FINALLY = /finally\b/;

const isClientAdapter = (text: string): boolean => IS_CLIENT.test(text) && !FINALLY.test(text);

const guardsWithFlag = (text: string): boolean =>
  FINALLY.test(text) &&
  [...text.matchAll(READ_THEN_SET), ...text.matchAll(ASKED_THEN_SET)].some(
    ([, key = '']) => text.includes(`.del(${key})`) || text.includes(`.unlink(${key})`),
  );

/** A key that is read, compared and deleted: the release of a hold, under any name. */
const COMPARED_THEN_DELETED =
  /\.(?:del|unlink)\(([^,()\n]{1,80})\)(?<=\.get\(\1\)[^]{0,120}?[=!]==?[^]{0,240})/;

/** Each alternative slows the search of every file, so this leaves out the libraries that have a lock word in their name. */
const LOCK_OR_LIBRARY = new RegExp(
  [LOCK.source, ...LIBRARY_NAMES.split('|').filter((name) => !LOCK.test(name))].join('|'),
);

const mayAcquireUnnamed = (text: string): boolean =>
  ((CONDITIONAL.test(text) || RAW_COMMAND.test(text)) && !isClientAdapter(text)) ||
  guardsWithFlag(text) ||
  (text.includes('.get(') && COMPARED_THEN_DELETED.test(text));

/** SETNX counts as a member, a string or a call, and not as the name of a module or a variable. */
const CONDITIONAL_WRITE = String.raw`If(?:NotExists?|Absent|Missing)[(:<]|\W(?:${SET_IF_MISSING}\w*[(<]|f?nx\b|[hm]?setnx(?:(?<=[.'\x22\x60]\w+)|\w*[(<])|onlyIfDoesNotExist|only_if_none_exist|${LIBRARY_NAMES})`;

/** Releases, renewals, and calls that can be wrong by themselves. */
const OPERATION = new RegExp(
  [
    String.raw`[.'"\x60](?:${commandsOfKind('delete', 'expire', 'script').join('|')})(?:ro|Async|Buffer)?\b(?!\(\))(?<!on\(.unlink)`,
    String.raw`\.release\w*\((?!\))|\W(?:release|unlock)\w*\([^)\s]`,
    CONDITIONAL_WRITE,
    String.raw`\.${NAMED_OPTION}`,
    String.raw`\b(?:is_?)?lock(?:ed)? = await [\w.]+\.(?:get|exists)${OPEN_CALL}`,
    String.raw`\W(?:define(?:Command|Script)|redis\.p?call|invokeScript)`,
    String.raw`\W(?:del|remove|invalidate)\w*\([^)]{0,80}lock|\.set(?:ex)?\([^)]{0,80}(?:(?<![bc])lock|mutex)`,
  ].join('|'),
  'i',
);

/** Matches a lock operation in Python, where a lock may be a cache entry or an object of the client. */
const PYTHON_OPERATION = /cache\.add\(|\.delete\(|(?:\.lock|\bLock|\b(?:release|unlock)\w*)\(\s*[^)\s]/;

/** A lock's key, which may be passed to a wrapper of any name. */
const KEY =
  /(?:(?<![bc])lock|mutex|in_?progress)_?(?:key|prefix)|(?<![bc])lock:['"`$\w]|:(?:lock|busy|running|refreshing|syncing|generating|in[_-]?flight)['"`:]/i;

const UNLOCKS = /\.un_?lock\w*\((?!\))/i;

const mayOperate = (text: string): boolean =>
  OPERATION.test(text) ||
  KEY.test(text) ||
  (text.includes('def ') && /^[ \t]*(?:async )?def \w+\(.*:?$/m.test(text) && PYTHON_OPERATION.test(text)) ||
  // Go's in-process mutex takes no argument, so this is a lock helper.
  (UNLOCKS.test(text) && /^package \w+$/m.test(text)) ||
  // Spring's name for DEL. It counts only in Java, since every JavaScript Map has one.
  (text.includes('.delete(') && /^(?:package|import) [\w.]+;/m.test(text));

/** GET and DEL as methods, raw commands or wrappers. Every Map has a `delete`, so that one needs a receiver such as `cache`. */
const ANY_GET = /get(?:Async|Buffer|Key)?['"`(<]/i;
const ANY_DELETE =
  /(?:\W(?:del|DEL|unlink|UNLINK)|[a-z]Del)(?:Async|Key)?['"`(]|\.(?:delete|remove)\((?<=(?:[rR]edis|[vV]alkey|[cC]ache|[cC]lient|kv|[sS]tore|rdb)\w*[!?]?\.\w+\()/;

/** The declaration of a function that is only called `release`. */
const RELEASE_FUNCTION = /(?<![\w.])release\s*[(<:=]|\.release\s*=/;

/**
 * True if the text may release a lock by GET, compare and DEL, without any acquire.
 * @param hasSign false if an earlier search has ruled out a lock word
 */
const mayReleaseAlone = (text: string, hasSign: boolean): boolean =>
  ((hasSign && LOCK_WORD.test(text)) || (text.includes('release') && RELEASE_FUNCTION.test(text))) &&
  ANY_DELETE.test(text) &&
  ANY_GET.test(text);

/** A script is analysed where it is sent, so a module that only exports script text is skipped. */
const CODE = /\) *\{|=>|await |def |eval|fcall|Command\(|Script\(|func /i;
const holdsOnlyScripts = (text: string): boolean =>
  text.includes('redis.call') && /^export(?: |s\.)/m.test(text) && !CODE.test(text);

/** @param names further strings whose presence is enough; see `namesIn` */
export function mayContainLock(text: string, names: readonly string[] = []): boolean {
  const hasSign = LOCK_OR_LIBRARY.test(text);
  return (
    ((hasSign || mayAcquireUnnamed(text)) && !holdsOnlyScripts(text) && mayOperate(text)) ||
    mayReleaseAlone(text, hasSign) ||
    names.some((name) => text.includes(name))
  );
}

/** The least that a lock on a configured key shows when the key itself is imported. */
export const maySetAndDelete = (text: string): boolean =>
  /\.(?:del|delete|unlink)\(/i.test(text) && /\.p?set\w*\(/i.test(text);

const CONDITIONAL_WRITE_CALL = new RegExp(String.raw`${CONDITIONAL_WRITE}|\.${NAMED_OPTION}`, 'i');

/** True if a module may acquire a lock itself. Its importers are then worth analysing, whatever they call it. */
export const maySendAcquire = (text: string): boolean =>
  CONDITIONAL_WRITE_CALL.test(text) || mayAcquireInLua(text);

/** As a filter of the index, which tests each file once. */
export const SENDS_ACQUIRE = defineFact('sendsAcquire', maySendAcquire);

/** The configured names of a project's clients and lock wrappers. */
export const namesIn = (settings: {
  clients: readonly string[];
  wrappers: readonly { name: string }[];
}): string[] => [...settings.clients, ...settings.wrappers.map(({ name }) => name.split('.').at(-1) ?? name)];

/** True if the text may declare a lock by a `lockproof: lock` comment. */
export const hasAnnotation = (text: string): boolean =>
  text.includes('lockproof:') && /lockproof:\s*lock/.test(text);
