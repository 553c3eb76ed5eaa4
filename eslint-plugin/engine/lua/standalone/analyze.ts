/** Analyses a script without its caller: explores its paths, and finds the changes that no ownership check guards. */
import { pure } from '../../caches.ts';
import { ignoreThrown } from '../../interpreter/flow.ts';
import { unknown } from '../../interpreter/values.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import type { lua, Range } from '../ast.ts';
import type { ScriptError } from '../interpreter/errors.ts';
import { Script } from '../interpreter/script.ts';
import { HOLE, parseLua } from '../parse.ts';
import { callsIn, runChunk } from '../run.ts';
import { ScriptPath, type Mutation } from './path.ts';
import { ARGV, isPassedBesideKeys, KEYS, originOfKey, prefixOf, type KeyOrigin } from './values.ts';

export interface ScriptEffect {
  /** In upper case. */
  readonly command: string;
  readonly key: KeyOrigin;
  readonly guard: 'compared' | 'unguarded' | 'unknown';
  readonly range: Range;
  /** What the script calls the key: its variable, and comments such as `-- KEYS[1]: the lock`. */
  readonly words: string;
  /** The literal start of a key that the script builds. */
  readonly prefix: string;
  /** True if the caller passes the key in ARGV or interpolates it. */
  readonly isPassedBesideKeys: boolean;
}

export interface ScriptAnalysis {
  /** False if the text is not Lua 5.1. */
  readonly parsed: boolean;
  readonly errors: readonly ScriptError[];
  /** Deletions, extensions and overwrites in source order, one for each key. */
  readonly effects: readonly ScriptEffect[];
  readonly acquisitions: readonly Pick<ScriptEffect, 'command' | 'key' | 'range'>[];
  /** True if it also uses a key as a counter or a collection. */
  readonly usesData: boolean;
}

const MAX_PATHS = 200;
const MAX_STEPS = 60_000;
const MAX_CACHED_SCRIPTS = 200;

/** Never throws. In the text, `__js_0__`, `__js_1__` … stand for what JavaScript interpolates, and count as arguments. */
export const analyzeScript = pure((text): ScriptAnalysis => {
  const parse = parseLua(text);
  if (!parse.ok)
    return {
      parsed: false,
      errors: [{ kind: 'syntax', detail: parse.message, range: [parse.offset, parse.offset] }],
      effects: [],
      acquisitions: [],
      usesData: false,
    };
  const paths = explorePaths(parse.chunk, text);
  const mutations = paths.flatMap((path) => path.mutations).sort((a, b) => a.range[0] - b.range[0]);
  const unguarded = findUnguarded(paths, 0);
  const expiring = new Set(mutations.flatMap(({ key, setsTtl }) => (setsTtl ? key.id : [])));
  const dataKeys = new Set([
    ...paths.flatMap((path) => [...path.dataKeys]),
    ...mutations.flatMap((mutation) =>
      isWrite(mutation) && unguarded.has(mutation.id) ? mutation.key.id : [],
    ),
  ]);
  const notes = notesOnKeys(parse.comments);
  const effects: ScriptEffect[] = [];
  const acquisitions: ScriptAnalysis['acquisitions'][number][] = [];
  for (const group of Map.groupBy(mutations, ({ id }) => id).values()) {
    const [first] = group;
    const { id, command, range, variable } = first;
    const has = (wanted: Mutation['mode']): boolean => group.some(({ mode }) => mode === wanted);
    const origin = originOfKey(first.key);
    const key =
      origin.kind === 'KEYS' && group.some((other) => other.key.id !== first.key.id)
        ? { ...origin, index: null }
        : origin;
    const isGuarded = !has('plain') && !has('conditional');
    if (isGuarded && (has('acquire') || has('claim'))) {
      // Without NX or a TTL, a write to an absent key may be any record.
      if (has('acquire') || expiring.has(first.key.id)) acquisitions.push({ command, key, range });
      continue;
    }
    const isExposed = unguarded.has(id) && (isWrite(first) || !dataKeys.has(first.key.id));
    const words = `${variable} ${key.kind === 'KEYS' ? (notes.get(key.index) ?? '') : ''}`;
    effects.push({
      command,
      key,
      range,
      words,
      prefix: prefixOf(first.key),
      isPassedBesideKeys: isPassedBesideKeys(first.key),
      guard: isGuarded ? 'compared' : isExposed ? 'unguarded' : 'unknown',
    });
  }
  const errors = new Map(paths.flatMap((path) => path.errors).map((error) => [error.range[0], error]));
  const usesData = paths.some((path) => path.dataKeys.size > 0);
  return { parsed: true, errors: [...errors.values()], effects, acquisitions, usesData };
}, MAX_CACHED_SCRIPTS);

const isWrite = ({ command }: Mutation): boolean => commandSpec(command.toLowerCase())?.kind === 'write';

/** Breadth first: the default path, then those with one decision flipped, then two. */
function explorePaths(chunk: lua.Chunk, text: string): ScriptPath[] {
  const holes = new Map(
    text.match(new RegExp(HOLE, 'g'))?.map((name) => [name, unknown(name, 'parameter', { name })]),
  );
  const paths: ScriptPath[] = [];
  const prefixes: boolean[][] = [[]];
  let steps = 0;
  for (const prefix of prefixes) {
    const path = new ScriptPath(prefix);
    const script = new Script({ host: path, holes, calls: callsIn(chunk), given: new Set() });
    ignoreThrown(() => runChunk(chunk, script, KEYS, ARGV));
    paths.push(path);
    if ((steps += script.steps) > MAX_STEPS) break;
    const outcomes = path.decisions.map(({ outcome }) => outcome);
    for (let index = prefix.length; index < outcomes.length && prefixes.length < MAX_PATHS; index++)
      prefixes.push([...outcomes.slice(0, index), !outcomes[index]]);
  }
  return paths;
}

/**
 * Finds the mutations that a caller who does not own the key can surely reach: every proof fails, inputs go as the caller likes, and an
 * opaque condition must lead there on both sides. An unexplored side reaches nothing, so the limits cause no false report.
 *
 * @param paths those that share their first `depth` decisions
 */
function findUnguarded(paths: readonly ScriptPath[], depth: number): Set<string> {
  const [path] = paths;
  if (!path || depth > MAX_PATHS) return new Set();
  const here = path.mutations.flatMap((mutation) =>
    mutation.depth === depth && mutation.mode === 'plain' ? mutation.id : [],
  );
  const after = (outcome: boolean): Set<string> =>
    findUnguarded(
      paths.filter(({ decisions }) => decisions[depth]?.outcome === outcome),
      depth + 1,
    );
  const kind = path.decisions[depth]?.kind;
  const ifFalse = after(false);
  const ifTrue = kind === 'proof' ? [] : [...after(true)];
  return new Set([
    ...here,
    ...(kind === 'opaque' ? ifTrue.filter((id) => ifFalse.has(id)) : [...ifFalse, ...ifTrue]),
  ]);
}

/** Reads comments such as `-- KEYS[1]: the lock`. Only the first words name the key; later ones may mention anything. */
const notesOnKeys = (comments: readonly lua.Comment[]): ReadonlyMap<number | null, string> =>
  new Map(
    comments
      .flatMap(({ value }) => [...value.matchAll(/KEYS\[(\d+)\][^\p{L}\p{N}\r\n]*(.{0,32}).*/gu)])
      .map(([, index, note = '']) => [Number(index), note]),
  );
