/**
 * Scripts are generated for each key layout. A script then contains only what its call needs, and names each key as a literal
 * `KEYS[n]`, which Alibaba Cloud's cluster proxy requires.
 */
import { builtin } from '../node.ts';

/** KEYS holds `count` locks, then as many queues (if any), then as many fence hashes (if any), then a receipt (if any). */
export interface KeyLayout {
  readonly count: number;
  readonly hasQueues: boolean;
  readonly hasFences: boolean;
  readonly hasReceipt?: boolean;
}

interface ScriptVariant extends KeyLayout {
  /** The client gives each reply to its own command. */
  readonly trustsReplies?: boolean;
}

export type ScriptName =
  | 'acquire'
  | 'release'
  | 'renew'
  | 'setTtl'
  | 'rotate'
  | 'leave'
  | 'inspect'
  | 'nextFence'
  | 'storeFence'
  | 'dropReceipt';

export interface Script {
  readonly name: ScriptName;
  readonly layout: KeyLayout;
  readonly text: string;
  /** Its last argument is a command id, and its reply is that id or a list that starts with it. */
  readonly echoesId: boolean;
  /** Null without `node:crypto`; the text is then sent each time. */
  readonly sha: string | null;
}

export interface ScriptTemplate {
  (variant: ScriptVariant): Script;
  readonly scriptName: ScriptName;
}

/**
 * `body` returns one or two values, or an error as a table. The id alone stands for the usual result, 1, because a list costs Redis
 * about as much as the rest of the script. The text is terse because an acquire sends it each time.
 */
const echoId = (body: string): string =>
  `local r,d=(function() ${body} end)()local id=ARGV[#ARGV]return r==1 and id or type(r)=='table'and r or{id,r,d}`;

/** @param echo when the reply carries the command's id. A script with two results needs `always`, which puts them in a list */
export function defineScript(
  name: ScriptName,
  emit: (layout: KeyLayout) => string,
  { echo = 'unlessTrusted' }: { echo?: 'always' | 'unlessTrusted' | 'never' } = {},
): ScriptTemplate {
  const scripts = new Map<number, Script>();
  const template = (layout: ScriptVariant): Script => {
    const echoesId = echo === 'always' || (echo === 'unlessTrusted' && !layout.trustsReplies);
    const id =
      layout.count * 16 +
      (echoesId ? 8 : 0) +
      (layout.hasReceipt ? 4 : 0) +
      (layout.hasQueues ? 2 : 0) +
      (layout.hasFences ? 1 : 0);
    let script = scripts.get(id);
    if (!script) {
      const body = emit(layout);
      const text = (echoesId ? echoId(body) : body).replace(/\n\s+/g, '\n').trim();
      const sha = builtin('node:crypto')?.createHash('sha1').update(text).digest('hex') ?? null;
      script = { name, layout, text, echoesId, sha };
      scripts.set(id, script);
    }
    return script;
  };
  return Object.assign(template, { scriptName: name });
}

/** Lua expressions for one lock's keys and its 1-based index. */
export type LuaKeys = Record<'index' | 'lock' | 'queue' | 'fence', string>;

/** Larger locks use a Lua loop: unrolling every size would fill the server's script cache. */
const MAX_UNROLLED_LOCKS = 16;

export function luaKeys({ count, hasQueues }: KeyLayout, index: number | 'i'): LuaKeys {
  const key = (group: number): string =>
    index === 'i' ? `KEYS[i + ${group * count}]` : `KEYS[${index + group * count}]`;
  return {
    index: String(index),
    lock: key(0),
    queue: key(1),
    fence: key(hasQueues ? 2 : 1),
  };
}

/** Emits `body` for each lock, in a scope of its own. */
export function forEachLock(layout: KeyLayout, body: (keys: LuaKeys) => string): string {
  const { count } = layout;
  if (count > MAX_UNROLLED_LOCKS) return `for i = 1, ${count} do ${body(luaKeys(layout, 'i'))} end`;
  return Array.from({ length: count }, (_, i) => `do ${body(luaKeys(layout, i + 1))} end`).join('\n');
}

export const when = (condition: boolean, lua: string): string => (condition ? lua : '');
