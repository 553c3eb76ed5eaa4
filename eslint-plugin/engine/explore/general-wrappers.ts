/** Tells a function that sends a command for any key from one that has a key of its own. */
import type { Activation } from '../interpreter/scope.ts';
import type { Value } from '../interpreter/values.ts';
import { isMarkerWord } from '../knowledge/vocabulary.ts';
import { blankUnknowns, isSuffixOf, patternOf } from '../models/redis/keys.ts';
import type { Command } from '../models/redis/server.ts';
import { contains, functionName, type Node } from '../syntax.ts';
import { callStack } from './call-stack.ts';
import { isPassThrough } from './names.ts';
import { endsInCommand, listPassedValues } from './sites.ts';

/** True if one of the calls that lead to a command stands in a general wrapper, and a caller has given that its key. */
export const isInGeneralWrapper = (site: Node, command: Command): boolean =>
  callStack(command).some(
    (call) =>
      !!call.fn &&
      contains(call.fn, site) &&
      command.callStack.some((each) => each === call.site) &&
      command.effects.some(({ key }) => getsKeyFromCaller(call, key, command)),
  );

const hasWord = (pattern: string): boolean => /\p{L}/u.test(blankUnknowns(pattern));

/**
 * True if the caller says which key is meant, and the function adds at most a namespace. Where it adds text, names decide:
 *
 *     setNx(key)            `app:${key}`      general, because it is named after its command
 *     claim('cron:daily')   `app:${name}`     general, because the caller spells a key
 *     remind(id)            `mail:${id}`      the function's own key
 *     isFirst('signup')     `seen:${name}`    the function's own key, because it is named as a marker
 */
function getsKeyFromCaller(call: Activation, key: Value, command: Command): boolean {
  const passed = listPassedValues(call).filter((value) => patternOf(value) !== '');
  if (!passed.some((value) => value.id === key.id || isSuffixOf(value, key))) return false;
  const pattern = patternOf(key);
  const spelt = passed
    .map((value) => patternOf(value))
    .filter((part) => hasWord(part) && pattern.includes(part));
  const ownText = spelt.reduce((rest, part) => rest.replace(part, ''), pattern);
  const name = (call.fn && functionName(call.fn)) ?? '';
  if (!hasWord(ownText) || isPassThrough(name) || endsInCommand(name, command)) return true;
  return spelt.length > 0 && !isMarkerWord(`${name} ${ownText}`);
}
