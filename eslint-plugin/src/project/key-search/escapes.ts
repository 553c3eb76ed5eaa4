/** Finds references to a lock's key and value that no traced command explains. */
import { argumentsOf } from 'lockproof-engine';
import type { FileLock } from '../../locks/index.ts';
import type { OpenFile } from '../interfaces.ts';
import { calleeName, stringValue, unwrap, wrapped } from '../../semantic/syntax/ast.ts';
import { bindingOf } from '../../semantic/syntax/variables.ts';
import type { Node } from '../../support/types.ts';
import { fileOf, locate } from '../../semantic/sources.ts';
import { isConcatenation } from '../../semantic/flow/trace.ts';
import { isScript } from '../../workspace/languages.ts';
import type { Gap } from '../records/index.ts';
import { createGap } from '../records/texts.ts';
import { isNamedAsLog } from '../../semantic/effects/logging.ts';
import { isKeptLeaseCall } from '../../semantic/redis/runtime-calls.ts';

const FORMATS_TEXT = /^(?:digest|print|format|string|stringify)(?:f|ln)?$/i;

/**
 * Heuristic: logging, errors and conversions send nothing to Redis. Fixes in JavaScript decide that by data flow instead. Those in
 * other languages rely on these gaps, so there a name alone is not enough.
 */
export const isHarmlessCall = (call: Node): boolean =>
  call.type !== 'CallExpression' ||
  isKeptLeaseCall(call) ||
  FORMATS_TEXT.test(calleeName(call) ?? '') ||
  (isNamedAsLog(call) && (isScript(fileOf(call).path) || call.arguments.some(isMessage)));

const isMessage = (argument: Node): boolean => isConcatenation(argument) || stringValue(argument) !== null;

export function findEscapes(file: OpenFile, { acquire, commands: [first] }: FileLock): Gap[] {
  if (!acquire || !first) return [];
  const { key, value } = argumentsOf(first.command, acquire.call);
  const { commandOf } = file.facts();
  const { isTraced } = file.locks();
  const follow = (argument: Node | null, kind: 'keyEscapes' | 'valueEscapes'): Gap[] => {
    const node = argument && unwrap(argument);
    const references = node?.type === 'Identifier' ? bindingOf(node)?.references : null;
    return (references ?? []).flatMap(({ identifier }) => {
      const call = findReceivingCall(identifier);
      if (!call || isTraced(call) || isHarmlessCall(call)) return [];
      // The cross-check by pattern gives such a command its role.
      if (kind === 'keyEscapes' && acquire.pattern && commandOf.has(call)) return [];
      const location = locate(call);
      return location ? [createGap(kind, location, file.settings.language)] : [];
    });
  };
  return [...follow(key, 'keyEscapes'), ...follow(value, 'valueEscapes')];
}

/** The call that receives a value as an argument, directly or inside an array or object literal. */
function findReceivingCall(value: Node): Node | null {
  const node = wrapped(value);
  const { parent } = node;
  if (parent?.type === 'CallExpression') return parent.callee === node ? null : parent;
  return parent && /^(?:Property|SpreadElement|(?:Array|Object)Expression)$/.test(parent.type)
    ? findReceivingCall(parent)
    : null;
}
