/** Fixes for the options and arguments of one command. */
import { areReadAlike } from 'lockproof-engine';
import { dialectOf, libraryOfSpelling, type ClientLibrary } from 'lockproof-engine/clients';
import type { Mismatch } from '../../../locks/dialects.ts';
import type { LockCall } from '../../../locks/index.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { clientOf } from '../../../semantic/redis/clients.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { fileOf, textOf } from '../../../semantic/sources.ts';
import { evaluateKey } from '../../../semantic/strings/evaluate.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { decline, tag, type Draft, type DraftEdit, type Tag } from '../../draft/index.ts';
import { assertDeclaredAsProvided } from '../command/client.ts';
import { append, replace, replaceRange, stringLiteral } from '../text/edits.ts';

type Spelling = NonNullable<Mismatch['right']>;

/** Null for GLIDE, whose unit needs an import. */
export function spellingOf(library: ClientLibrary | null): Spelling | null {
  const [first = null] = dialectOf(library).spellings ?? [];
  return first === 'glide' || first === 'condition' ? null : first;
}

/** The SET of Upstash silently drops a TTL that is text, although its EXPIRE and SETEX take one. */
const needsNumber = (spelling: Spelling, ttl: Node): boolean =>
  spelling === 'lower' && !hasType(ttl, 'number');

/** The arguments of SET after the key and the value. */
export function writeLockOptions(
  at: Node,
  spelling: Spelling,
  unit: 'ms' | 's',
  amount: Node | number,
): string {
  const isNumber = typeof amount === 'number';
  const written = isNumber ? String(amount) : textOf(amount);
  const ttl = !isNumber && needsNumber(spelling, amount) ? `Number(${written})` : written;
  const option = unit === 's' ? 'EX' : 'PX';
  if (spelling === 'positional') return `${stringLiteral(at, option)}, ${ttl}, ${stringLiteral(at, 'NX')}`;
  if (spelling === 'upper') return `{ NX: true, ${option}: ${ttl} }`;
  return `{ nx: true, ${option.toLowerCase()}: ${ttl} }`;
}

export function replaceArguments(call: CallExpression, from: number, code: string): DraftEdit {
  const [first, last] = [call.arguments[from], call.arguments.at(-1)];
  return first && last
    ? replaceRange(call, [first.range[0], last.range[1]], code)
    : decline('otherCommand', call);
}

export function respellOptions(
  { call, receiver, options: { ttl, get, xx, hidden } }: RedisCommand,
  { right, dropsTtl }: Mismatch,
): Draft | null {
  assertDeclaredAsProvided(receiver);
  if (!right || !ttl || ttl.unit === 'unix' || get || xx) return null;
  const kinds: Tag[] = [{ kind: 'respell' }];
  if (dropsTtl) kinds.push({ kind: 'restoreOptions', set: call });
  const [, , object] = call.arguments;
  const keys =
    object?.type === 'ObjectExpression' && right !== 'positional' && !needsNumber(right, ttl.node)
      ? object.properties.map((one) => (one.type === 'Property' && !one.shorthand ? one.key : one))
      : [];
  // Renaming in place keeps the layout and the comments.
  if (keys.length > 0 && keys.every((key) => key.type === 'Identifier' && /^[nep]x$/i.test(key.name)))
    return {
      title: 'otherSpelling',
      edits: tag(
        kinds,
        keys.map((key) =>
          replace(key, right === 'upper' ? textOf(key).toUpperCase() : textOf(key).toLowerCase()),
        ),
      ),
    };
  if (hidden) return null;
  const options = writeLockOptions(call, right, ttl.unit, ttl.node);
  return { title: 'otherSpelling', edits: tag(kinds, [replaceArguments(call, 2, options)]) };
}

export const passKeysAsArray = ({ call }: RedisCommand): Draft => ({
  title: 'keysInArray',
  edits: tag('other', [replaceArguments(call, 0, `[${call.arguments.map(textOf).join(', ')}]`)]),
  caveats: [{ change: 'deletesAllKeys' }],
});

export function addNx({ command, call }: LockCall): Draft | null {
  const client =
    command?.receiver && (clientOf(command.receiver, PROJECT) ?? libraryOfSpelling(command.options.spelling));
  const spelling = client && client !== 'adapter' && client !== 'lookAlike' ? spellingOf(client) : undefined;
  const last = call.arguments.at(-1);
  // NX refuses nobody unless the code reads the reply.
  if (command?.op !== 'set' || command.callback || !spelling || !last || isDropped(call)) return null;
  if (isTakeover(command)) return null;
  const option = spelling === 'upper' ? 'NX: true' : 'nx: true';
  const property = last.type === 'ObjectExpression' ? last.properties.at(-1) : undefined;
  if (spelling !== 'positional' && !property && call.arguments.length > 2) return null;
  const code = spelling === 'positional' ? stringLiteral(call, 'NX') : property ? option : `{ ${option} }`;
  return {
    title: 'addNx',
    edits: tag('mergeAcquire', [append(property ?? last, `, ${code}`)]),
    caveats: [{ change: 'stopsWhenBusy' }],
  };
}

/** True if the file also sets the key with NX. The plain SET then takes the lock from its holder on purpose. */
function isTakeover(set: RedisCommand): boolean {
  const [own] = set.keys.map((key) => evaluateKey(key));
  return fileOf(set.call)
    .facts()
    .commands.filter(
      ({ options, keys: [key] }) => options.nx && own && key && areReadAlike(own, evaluateKey(key)),
    )
    .some(({ call }) => own?.pattern !== '*' || functionOf(call) === functionOf(set.call));
}
