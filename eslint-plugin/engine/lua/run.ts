/** Runs a Redis script on values that may be unknown, against a simulated server. */
import { tracked } from '../caches.ts';
import { NotConcrete } from '../interpreter/built-in/regexp.ts';
import { constant, unknown, unwrapTemplate, type Value } from '../interpreter/values.ts';
import { isCall, nodesIn, rangeOf, stringValue, type lua } from './ast.ts';
import { callValue } from './interpreter/calls.ts';
import { LuaError, RuntimeError, TooLong } from './interpreter/errors.ts';
import { runBody } from './interpreter/execute.ts';
import { GLOBALS } from './interpreter/library/index.ts';
import { raiseScriptError, toReply } from './interpreter/library/redis.ts';
import { Scope } from './interpreter/scope.ts';
import { Script, type ScriptHost } from './interpreter/script.ts';
import { at, sequence, type Lua } from './interpreter/values.ts';
import { holeName, parseLua } from './parse.ts';

/**
 * Runs a script as EVAL does.
 * @returns the reply; null if the script's text is unknown or does not parse
 * @throws Thrown if the script ends with an error
 */
export function runScript(
  script: Value,
  keys: readonly Value[],
  args: readonly Value[],
  host: ScriptHost,
): Value | null {
  const source = sourceOf(script);
  const parse = source && parseLua(source.text);
  if (!source || !parse) return null;
  if (!parse.ok) {
    // A hole may stand for whole statements, and a bare word may be a hash or a function's name.
    if (source.holes.size === 0 && /\s/.test(source.text))
      host.onError?.({ kind: 'syntax', detail: parse.message, range: [parse.offset, parse.offset] });
    return null;
  }
  const given = [...keys, ...args].map(asArgument);
  const ids = given.map(({ id }) => id);
  const run = new Script({
    host,
    holes: source.holes,
    calls: callsIn(parse.chunk),
    lockWrites: lockWritesIn(parse.chunk),
    given: new Set(ids),
  });
  const reply = runChunk(
    parse.chunk,
    run,
    sequence('KEYS', given.slice(0, keys.length)),
    sequence('ARGV', given.slice(keys.length)),
  );
  return reply ?? unknown(`script(${[script.id, ...ids].join()})`, 'result');
}

/**
 * Runs a parsed script. Of a function library, it runs the function that the host's decisions select.
 *
 * @returns the reply; null if a limit of the interpreter ended the run
 * @throws Thrown if the script ends with an error
 */
export function runChunk(chunk: lua.Chunk, script: Script, keys: Lua, args: Lua): Value | null {
  const scope = new Scope(null, { script, rest: [], end: rangeOf(chunk)[1], prefersExit: false });
  for (const [name, value] of GLOBALS) scope.declare(name, value);
  scope.declare('KEYS', keys);
  scope.declare('ARGV', args);
  try {
    const end = runBody(chunk.body, scope.inner());
    const called = script.registered.find(({ id }) =>
      script.decide(unknown(`calls ${id}`, 'parameter'), true),
    );
    const results = called ? callValue(called, [keys, args], { script, node: chunk }) : end;
    return toReply(at(results === null || results === 'break' ? [] : results, 0));
  } catch (error) {
    if (error instanceof RuntimeError && error.value.kind === 'constant')
      script.host.onError?.({
        kind: 'runtime',
        detail: String(error.value.value),
        range: rangeOf(script.statement),
      });
    if (error instanceof LuaError) return raiseScriptError(error.value);
    // A table that contains itself overflows the stack.
    if (error instanceof TooLong || error instanceof NotConcrete || error instanceof RangeError) return null;
    throw error;
  }
}

interface Source {
  readonly text: string;
  /** The values that JavaScript interpolates, by placeholder. */
  readonly holes: ReadonlyMap<string, Value>;
}

function sourceOf(script: Value): Source | null {
  const holes = new Map<string, Value>();
  if (script.kind === 'constant') return { text: String(script.value), holes };
  if (script.kind !== 'template') return null;
  const parts = script.parts.map((part) => {
    if (part.kind === 'constant') return String(part.value);
    const name = holeName(holes.size);
    holes.set(name, part);
    return name;
  });
  return { text: parts.join(''), holes };
}

/** Clients send all arguments as strings. */
const asArgument = (value: Value): Value =>
  value.kind === 'constant' ? constant(String(value.value ?? '')) : unwrapTemplate(value);

/** The offsets of a script's calls. */
export const callsIn = tracked(({ body }: lua.Chunk): readonly number[] =>
  nodesIn(body).flatMap((node) => (isCall(node) ? rangeOf(node)[0] : [])),
);

/** The offsets of the calls that set or delete the key which a script names first. That key is taken to be its lock. */
const lockWritesIn = tracked(({ body }: lua.Chunk): readonly number[] => {
  const commands = nodesIn(body)
    .flatMap((node) => {
      const [name, key] = node.type === 'CallExpression' ? node.arguments : [];
      return name?.type === 'StringLiteral' && key
        ? { at: rangeOf(node)[0], name: stringValue(name), key: spell(key) }
        : [];
    })
    .sort((a, b) => a.at - b.at);
  return commands
    .filter(({ name, key }) => key === commands[0]?.key && /^(?:set|p?setex|del|unlink)$/i.test(name))
    .map(({ at }) => at);
});

/** Equal for two mentions of one variable, or of one item such as `KEYS[1]`. */
function spell(node: lua.Expression): string {
  if (node.type === 'IndexExpression') return `${spell(node.base)}[${spell(node.index)}]`;
  if (node.type === 'Identifier') return node.name;
  return 'raw' in node ? node.raw : rangeOf(node).join();
}
