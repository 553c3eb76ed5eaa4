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
  /** Its last argument is a command id, and its reply is a list that starts with that id. */
  readonly echoesId: boolean;
  /** Null without `node:crypto`; the text is then sent each time. */
  readonly sha: string | null;
}

export interface ScriptTemplate {
  (layout: KeyLayout): Script;
  readonly scriptName: ScriptName;
}

/** `body` returns one or two values, or an error as a table. */
const echoId = (body: string): string => `
  local result, detail = (function() ${body} end)()
  if type(result) == 'table' then return result end
  return { ARGV[#ARGV], result, detail }`;

export function defineScript(
  name: ScriptName,
  emit: (layout: KeyLayout) => string,
  { echoesId = true } = {},
): ScriptTemplate {
  const scripts = new Map<number, Script>();
  const template = (layout: KeyLayout): Script => {
    const id =
      layout.count * 8 +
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
