/** Lock scripts of this file that act on a key without comparing its owner. */
import { localSite, type Command } from 'lockproof-engine';
import { isForcedName, hasLockWord } from 'lockproof-engine/vocabulary';
import { findUnguardedLockEffects, type ScriptEffect } from 'lockproof-engine/lua';
import { LineMap, type Location } from '../frontends/parse/lines.ts';
import { distinct } from '../support/groups.ts';
import type { RedisCommand } from '../semantic/redis/commands.ts';
import type { FileFacts } from '../semantic/redis/file.ts';
import { placeOf } from '../semantic/syntax/place.ts';
import type { ScriptSource } from '../semantic/redis/scripts.ts';
import { resolve } from '../semantic/resolution/values.ts';
import type { Node, Range, SourceCode } from '../support/types.ts';
import type { FileLock, Locks } from './index.ts';

interface ScriptUse extends Pick<RedisCommand, 'call' | 'keys'> {
  readonly script: ScriptSource;
  /** The command of the run, if another file defines the script. */
  readonly sent?: Command;
}

export interface ScriptFinding {
  node: Node;
  range: Range;

  effect: ScriptEffect;
  command: ScriptUse;
  /** The lock that the script acts on, if this file acquires it. */
  lock: FileLock | null;
}

/** A script that another file defines, as the engine found it. It is reported at the call that passes its text, or that a finding names. */
function listImportedScripts({ commandOf }: FileFacts, locks: Locks): ScriptUse[] {
  const named = new Set<Node>(locks.findingsOf('unguardedScript').map(({ finding }) => finding.site));
  return locks.commands.flatMap(({ command: sent }) => {
    const { script: text, site, activation } = sent;
    const call = localSite(sent);
    const isPassed = activation.args.some((arg) => arg.kind === 'constant' && arg.value === text);
    const written = commandOf.get(call);
    if (
      text === undefined ||
      call.type !== 'CallExpression' ||
      written?.script ||
      (call !== site && !isPassed && !named.has(call))
    )
      return [];
    return { call, keys: written?.keys ?? [], script: { node: call, text }, sent };
  });
}

export function unguardedEffects(file: FileFacts, locks: Locks): ScriptFinding[] {
  const { sourceCode, commands } = file;
  const traced = locks.findingsOf('unguardedScript');
  const scripts = [
    ...commands.flatMap(({ op, script, call, keys }) =>
      op === 'script' && script ? { script, call, keys } : [],
    ),
    ...distinct(listImportedScripts(file, locks), ({ call, script }) => `${call.range[0]} ${script.text}`),
  ];
  const found = scripts.flatMap((command) => {
    const { script, call, keys } = command;
    const place = placeOf(call);
    const texts = keys.flatMap((key) => [key, resolve(key)].map((node) => sourceCode.getText(node)));
    const words = `${texts.join(' ')} ${place.words}`;
    const lock = locks.at(call);
    const effects = findUnguardedLockEffects(script.text, {
      hasLockName: hasLockWord(words),
      isReleaseOrRenewal: lock !== null && !place.names.some(isForcedName),
      hits: traced.flatMap(({ finding }) => (finding.site === call ? finding : [])),
    });
    return effects.map((effect) => ({
      effect,
      command,
      lock,
      ...placeInText(sourceCode, script, effect.range),
    }));
  });
  return distinct(found, ({ node, effect }) => `${node.range[0]} ${effect.range[0]}`);
}

/** Null unless the command's script was read from a `.lua` file. */
export function locateInLuaFile({ script = '', activation }: Command, range: Range): Location | null {
  const path = activation.module.files.scripts?.pathOf(script);
  return path === undefined ? null : new LineMap(script).locate(path, range);
}

/** Maps a range of the script to the file. If escapes or interpolations shift it, returns the whole string. */
export function placeInText(
  sourceCode: SourceCode,
  { node, text }: ScriptUse['script'],
  range: Range,
): Pick<ScriptFinding, 'node' | 'range'> {
  const start = node.range[0] + 1;
  const verbatim = sourceCode.text.slice(start, start + text.length) === text;
  return { node, range: verbatim ? [start + range[0], start + range[1]] : node.range };
}
