/**
 * Gives a double an `eval` of its own, in a project that cannot import `answerLockScripts`.
 *
 *       del: vi.fn(),
 *     + async eval(_script, _count, key) {
 *     +   return (await this.del(key)) ?? 1;
 *     + },
 */
import { propertyName } from 'lockproof-engine/syntax';
import { fileOf, isTypeScript } from '../../../semantic/sources.ts';
import { mayImportRuntime } from '../../manifest.ts';
import { unlessDeclined, type DraftEdit } from '../../draft/index.ts';
import { channelOf, type ArgumentForm } from '../command/channel.ts';
import { block } from '../text/edits.ts';
import { hasStore, isOwnerCheckReplayable } from './answering.ts';
import { methodOf, type ChangedUse } from './change.ts';
import { addMethod } from '../wrapper/stub-members.ts';
import {
  callsOwnMethod,
  siblingOf,
  siblingsOf,
  type Member,
} from '../../../project/description/tests/stubs.ts';

interface Signature {
  readonly parameters: readonly string[];
  /** The expressions for the key, the token and the TTL. */
  readonly operands: readonly [string, string, string];
}

/** How each client passes a script's operands. The others have no `eval`. */
const SIGNATURES: Partial<Record<ArgumentForm, Signature>> = {
  count: {
    parameters: ['_script', '_count', 'key', 'token', 'ttlMs'],
    operands: ['key', 'token', 'ttlMs'],
  },
  lists: {
    parameters: ['_script', 'keys', 'args'],
    operands: ['keys[0]', 'args[0]', 'args[1]'],
  },
  object: {
    parameters: ['_script', 'options'],
    operands: ['options.keys[0]', 'options.arguments[0]', 'options.arguments[1]'],
  },
};

/** Null unless the fix itself sends the script, through the client's `eval`. */
function signatureOf({ command }: ChangedUse): Signature | null {
  if (mayImportRuntime(fileOf(command.call))) return null;
  const channel = unlessDeclined(() => channelOf(command, true));
  const form = channel?.suitsRuntime ? channel.form : null;
  return (form && SIGNATURES[form]) ?? null;
}

export const sendsOwnScript = (use: ChangedUse): boolean => signatureOf(use) !== null;

/** True if the double's `eval` already makes the calls that the application made before the fix. */
export function hasOwnEval(member: Member, use: ChangedUse): boolean {
  const script = siblingOf(member, 'eval');
  return (
    !!script &&
    callsOwnMethod(script, propertyName(member) ?? '') &&
    isOwnerCheckReplayable(use) &&
    (!use.guard?.removable || callsOwnMethod(script, 'get')) &&
    sendsOwnScript(use)
  );
}

/**
 * Null if the double has to be updated by hand, as when one `eval` cannot make the calls of all the commands.
 * @param scripts all commands that the fix replaces. One `eval` answers them all, so each of them gets the same edits.
 */
export function writeOwnEval(
  member: Member,
  use: ChangedUse,
  scripts: readonly ChangedUse[],
): DraftEdit[] | null {
  const answered = scripts.filter((each) => siblingOf(member, methodOf(each)));
  const signature = signatureOf(use);
  const methodsFor = (role: ChangedUse['role']): string[] => [
    ...new Set(answered.filter((each) => each.role === role).map(methodOf)),
  ];
  const [[release, otherRelease], [renew, otherRenew]] = [methodsFor('release'), methodsFor('renew')];
  const checksOwner = hasStore(member) || answered.some(({ guard }) => guard?.removable);
  if (!signature || otherRelease || otherRenew || !answered.every(isReplayable)) return null;
  const lacksRead = checksOwner && !siblingOf(member, 'get');
  // In TypeScript, the new method need not fit the double's type.
  if (lacksRead || siblingOf(member, 'eval') || isTypeScript(member)) return null;
  const [key, token, ttlMs] = signature.operands;
  const ttl = `Number(${ttlMs})${renew === 'expire' ? ' / 1000' : ''}`;
  const body = [
    ...(checksOwner ? [`if ((await this.get(${key})) !== ${token}) return 0;`] : []),
    ...(renew
      ? [`${release ? `if (${ttlMs}) ` : ''}return (await this.${renew}(${key}, ${ttl})) ?? 1;`]
      : []),
    ...(release ? [`return (await this.${release}(${key})) ?? 1;`] : []),
  ];
  const count = signature.parameters.findLastIndex((name) => body.some((line) => line.includes(name))) + 1;
  const parameters = signature.parameters
    .slice(0, count)
    .map((name) => (name === 'token' && !checksOwner ? '_token' : name));
  return addMethod(
    siblingsOf(member).at(-1) ?? member,
    block(`async eval(${parameters.join(', ')})`, ...body),
  );
}

/** A renewal by SET, and a DEL of several keys, are not the calls that the new `eval` makes. */
const isReplayable = (use: ChangedUse): boolean =>
  /^(?:del|unlink|expire|p[eE]xpire)$/.test(methodOf(use)) &&
  use.command.keys.length === 1 &&
  isOwnerCheckReplayable(use);
