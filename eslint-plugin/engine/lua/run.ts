/** Runs a Redis script on values that may be unknown, against a simulated server. */
import { NotConcrete } from '../interpreter/built-in/regexp.js';
import { constant, unknown, unwrapTemplate, type Value } from '../interpreter/values.js';
import { rangeOf, type lua } from './ast.js';
import { LuaError, TooLong } from './interpreter/errors.js';
import { runBody } from './interpreter/execute.js';
import { GLOBALS } from './interpreter/library/index.js';
import { refuseWith, toReply } from './interpreter/library/redis.js';
import { Scope } from './interpreter/scope.js';
import { Script, type ScriptHost } from './interpreter/script.js';
import { at, sequence } from './interpreter/values.js';
import { parseLua } from './parse.js';

export type { ScriptHost };

/**
 * Runs a script as EVAL does.
 *
 * @param script a constant, or a text of which JavaScript fills in parts
 * @returns what the client gets; null where the text can't be known or is no Lua
 * @throws Thrown where the script ends with an error
 */
export function runScript(
  script: Value,
  keys: readonly Value[],
  args: readonly Value[],
  host: ScriptHost,
): Value | null {
  const source = sourceOf(script);
  const parse = source && parseLua(source.text);
  if (!source || !parse?.ok) return null;
  const { chunk } = parse;
  const given = [keys, args].map((values) => values.map(asArgument)) as [Value[], Value[]];
  const run = new Script({
    host,
    holes: source.holes,
    calls: callsIn(chunk),
    given: new Set(given.flat().map(({ id }) => id)),
  });
  const scope = new Scope(null, { script: run, rest: [], end: source.text.length, hurries: false });
  for (const [name, value] of GLOBALS) scope.declare(name, value);
  scope.declare('KEYS', sequence('KEYS', given[0]));
  scope.declare('ARGV', sequence('ARGV', given[1]));
  try {
    const end = runBody(chunk.body, scope.inner());
    return toReply(at(end === null || end === 'break' ? [] : end, 0));
  } catch (error) {
    if (error instanceof LuaError) return refuseWith(error.value);
    if (!(error instanceof TooLong || error instanceof NotConcrete)) throw error;
    return unknown(`script(${[script, ...given.flat()].map(({ id }) => id).join()})`, 'result');
  }
}

interface Source {
  readonly text: string;
  /** What JavaScript fills in, by the name that stands for it. */
  readonly holes: ReadonlyMap<string, Value>;
}

function sourceOf(script: Value): Source | null {
  const holes = new Map<string, Value>();
  if (script.kind === 'constant') return { text: String(script.value), holes };
  if (script.kind !== 'template') return null;
  const parts = script.parts.map((part) => {
    if (part.kind === 'constant') return String(part.value);
    const name = `__js_${holes.size}__`;
    holes.set(name, part);
    return name;
  });
  return { text: parts.join(''), holes };
}

/** Clients send texts. */
const asArgument = (value: Value): Value =>
  value.kind === 'constant' ? constant(String(value.value ?? '')) : unwrapTemplate(value);

const places = new WeakMap<lua.Chunk, readonly number[]>();

/** Where the text calls functions. */
function callsIn(chunk: lua.Chunk): readonly number[] {
  const known = places.get(chunk);
  if (known) return known;
  const found: number[] = [];
  const pending: unknown[] = [...chunk.body];
  while (pending.length > 0) {
    const node = pending.pop() as lua.Node;
    if (node.type.endsWith('CallExpression')) found.push(rangeOf(node)[0]);
    for (const child of Object.values(node).flat()) {
      if (typeof child === 'object' && child !== null && 'type' in child) pending.push(child);
    }
  }
  places.set(chunk, found);
  return found;
}
