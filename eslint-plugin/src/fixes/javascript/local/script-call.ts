/**
 * Rewrites a script call for the installed library.
 *
 *     redis.evalSha(sha, { keys: [key], arguments: [token] })     redis.evalsha(sha, 1, key, token)
 */
import type { ClientLibrary } from 'lockproof-engine/clients';
import { mayDelete } from 'lockproof-engine';
import { propertyName } from 'lockproof-engine/syntax';
import { foreignScriptCall, SCRIPT_CALLS, scriptOptionMeantBy } from '../../../locks/dialects.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { recordOf } from '../../../project/key-search/index.ts';
import { startsWithCount, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { textOf } from '../../../semantic/sources.ts';
import { listSetsWithoutTtl } from '../../../project/description/premises/stale-keys.ts';
import { unwrap } from '../../../semantic/syntax/ast.ts';
import { listProperties } from '../../../semantic/syntax/inputs.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { isScript } from '../../../workspace/languages.ts';
import { decline, tag, type Draft, type DraftEdit, type Tag } from '../../draft/index.ts';
import { assertDeclaredAsProvided } from '../command/client.ts';
import { replace } from '../text/edits.ts';
import { replaceArguments } from './options.ts';

type Operands = Readonly<Record<'args' | 'keys', readonly Node[]>>;

export function respellScriptCall(
  file: OpenFile,
  command: RedisCommand,
  library: ClientLibrary,
): Draft | null {
  const { call, receiver } = command;
  assertDeclaredAsProvided(receiver);
  const { keys, args } = readOperands(command) ?? decline('scriptDialect', call);
  // node-redis takes only strings and buffers. A key has passed its SET, unless it is known to be a number.
  const write = (arg: Node): string => {
    const isText = keys.includes(arg) ? !hasType(arg, 'number') : hasType(arg, 'string', 'bytes');
    if (library !== 'node-redis' || isText) return textOf(arg);
    return arg.type === 'SpreadElement' ? `...[${textOf(arg)}].map(String)` : `String(${textOf(arg)})`;
  };
  const code = SCRIPT_CALLS[library]?.(keys.map(write), args.map(write));
  if (!code) return null;
  // Once the release is right, the fix of such a SET would no longer see that its keys have stayed.
  const kinds = listSetsWithoutTtl(file, call).map((set): Tag => ({ kind: 'restoreOptions', set }));
  return {
    title: 'otherSpelling',
    edits: tag(
      [{ kind: 'respell' }, ...kinds],
      [...renameEvalSha(call, library), replaceArguments(call, 1, code)],
    ),
  };
}

/** If only its SET were corrected, the lock could be acquired but not released. */
export function assertScriptsCanBeRespelt(file: OpenFile, set: CallExpression): void {
  const locks = file
    .locks()
    .locks.filter(({ commands }) => commands.some(({ command }) => command.site === set));
  const paths = locks.flatMap((lock) => recordOf(file, lock).uses.map(({ path }) => path)).filter(isScript);
  for (const home of new Set([file, ...paths.flatMap((path) => file.open(path) ?? [])]))
    for (const command of home.facts().commands) {
      if (!foreignScriptCall(home.path, command, home.locks()) || readOperands(command)) continue;
      // The keys of this call cannot be read, so only its script can show that it is no release.
      if (!command.script || mayDelete(command.script.text)) decline('scriptDialect', command.call);
    }
}

function renameEvalSha({ callee }: CallExpression, library: ClientLibrary): DraftEdit[] {
  const isSha = callee.type === 'MemberExpression' && textOf(callee.property).toLowerCase() === 'evalsha';
  return isSha ? [replace(callee.property, library === 'node-redis' ? 'evalSha' : 'evalsha')] : [];
}

/** Null unless the call lists each of its keys and arguments, so that none can get lost. */
function readOperands(command: RedisCommand): Operands | null {
  const operands = command.callback ? null : splitOperands(command);
  if (!operands?.keys.length || operands.keys.some(({ type }) => type === 'SpreadElement')) return null;
  // ioredis flattens a list, and the others do not.
  const hasList = [...operands.keys, ...operands.args].some((one) => resolve(one).type === 'ArrayExpression');
  return hasList ? null : operands;
}

function splitOperands(command: RedisCommand): Operands | null {
  const [, second, ...rest] = command.call.arguments.map(unwrap);
  if (second?.type === 'Literal') return command;
  if (second?.type === 'ArrayExpression')
    return startsWithCount(second) ? command : fromLists(second, ...rest);
  const properties = listProperties(second);
  const valuesNamed = (name: string): Node[] =>
    (properties ?? []).flatMap((one) =>
      one.type === 'Property' && scriptOptionMeantBy(propertyName(one)) === name ? unwrap(one.value) : [],
    );
  const [[keys], args] = [valuesNamed('keys'), valuesNamed('arguments')];
  return keys && properties?.length === 1 + args.length && rest.length === 0
    ? fromLists(keys, ...args)
    : null;
}

function fromLists(...lists: Node[]): Operands | null {
  const [keys, args = []] = lists.map((list) =>
    list.type === 'ArrayExpression' ? list.elements.filter((item) => item !== null) : null,
  );
  return keys && args && lists.length <= 2 ? { keys, args } : null;
}
