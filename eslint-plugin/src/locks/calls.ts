/** Describes the calls of a file that act on a lock: what messages quote and fixes edit. */
import {
  argumentsOf,
  comparesToken,
  isConstructedWithKey,
  keyNamesOf,
  localSite,
  type Command,
  type KeyNames,
} from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { isClientName } from 'lockproof-engine/vocabulary';
import { calledOn, propertyValue, unwrap } from '../semantic/syntax/ast.ts';
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { libraryOf } from '../semantic/redis/clients.ts';
import type { RedisCommand } from '../semantic/redis/commands.ts';
import type { FileFacts } from '../semantic/redis/file.ts';
import { libraryOfPackage, type ClientLibrary } from 'lockproof-engine/clients';
import type { CallExpression, Node } from '../support/types.ts';
import { importsReach, textOf } from '../semantic/sources.ts';

/** One call that acts on a lock. */
export interface LockCall extends KeyNames {
  readonly call: CallExpression;
  /** The command as written; null if a lock library or a helper sends it. */
  readonly command: RedisCommand | null;
  /** The argument that is the key, or that it is built from. */
  readonly keyNode: Node | null;
  /** The key as this call spells it; otherwise its pattern, or the expression of the helper that makes it. */
  readonly key: string;
  /** True if it compares the owner atomically. */
  readonly compares: boolean;
  /** True if a function that it calls sends the command. */
  readonly isSentElsewhere: boolean;
}

type MutableCall = { -readonly [Member in keyof LockCall]: LockCall[Member] };

const isTtl = (argument: Node): boolean =>
  argument.type === 'Literal' ||
  argument.type === 'BinaryExpression' ||
  /ttl|expir|timeout|duration|ms$/i.test(propertyName(argument) ?? '');

export class CallDescriber {
  private readonly file: FileFacts;
  private readonly commandsAt: (call: Node) => readonly Command[];

  /** @param commandsAt the traced commands that have a call on their stack */
  constructor(file: FileFacts, commandsAt: (call: Node) => readonly Command[]) {
    this.file = file;
    this.commandsAt = commandsAt;
  }

  /** Returns the same object for the same site. */
  readonly describeSite: (site: Node) => MutableCall = tracked((site: Node): MutableCall => {
    const command = this.file.commandOf.get(site) ?? null;
    const isCall = site.type === 'CallExpression';
    const keyNode = isCall ? this.findKeyNode(site, command) : null;
    return {
      call: site as CallExpression,
      command,
      keyNode,
      key: command?.keys[0] && keyNode ? spell(keyNode) : '',
      compares: false,
      isSentElsewhere: false,
      pattern: null,
      names: [],
      words: '',
    };
  });

  /**
   * One call may send several commands; the first one names the key.
   * @param effects those on the lock's key, for a command that may have other keys too
   */
  describeCommand(command: Command, site: Node = localSite(command), effects = command.effects): LockCall {
    const call = this.describeSite(site);
    if (call.names.length === 0) Object.assign(call, keyNamesOf({ ...command, effects }));
    call.key ||= nameKey({ ...command, effects }, call);
    call.compares ||= comparesToken(command);
    call.isSentElsewhere = command.site !== site;
    return call;
  }

  /** The library of the client that sends a command: by its definitions, or else by the client that a trace passes in. */
  readonly libraryAt = (call: Node): ClientLibrary | null => {
    const receiver = this.file.commandOf.get(call)?.receiver;
    const traced = this.commandsAt(call).find(({ site, client }) => site === call && client !== null);
    return (receiver && libraryOf(receiver, importsReach(call))) ?? libraryOfPackage(traced?.client ?? '');
  };

  private findKeyNode(call: CallExpression, written: RedisCommand | null): Node | null {
    const sent = this.commandsAt(call);
    if (sent.some(({ site, library }) => site === call && isConstructedWithKey(library))) return null;
    if (written?.keys[0]) return findHeldKey(written, sent) ?? written.keys[0];
    // A helper may first ask for another key that it is given, such as a marker of finished work.
    for (const command of [...sent.filter(isOnAcquiredKey), ...sent]) {
      // `withClient((client) => client.del(key))` names the key in its callback.
      const isInCallback = localSite(command) === command.site && contains(call, command.site);
      const { key } = argumentsOf(command, isInCallback ? command.site : call);
      if (key) return key;
    }
    const [first, second] = call.arguments;
    // The only argument of `lock.extend(8000)` is a TTL.
    const renews = sent.some(({ effects }) => effects.some(({ kind }) => kind === 'extend'));
    if (renews && !second && calledOn(call) && first && isTtl(first)) return null;
    // `release(client, lease)`
    const skipsClient = second && first?.type === 'Identifier' && isClientName(first.name);
    const argument = call.arguments[written?.op === 'script' ? 2 : skipsClient ? 1 : 0] ?? null;
    if (argument?.type === 'SpreadElement') return argument.argument;
    if (written && argument && isFunction(argument)) return null;
    // The object of `lock.release(token)` has the key.
    if (sent.some((command) => argumentsOf(command, call).value === argument)) return null;
    return propertyValue(argument, 'key') ?? argument;
  }
}

const isOnAcquiredKey = ({ effects }: Command): boolean =>
  effects.some(({ keyState }) => keyState?.acquire.effects.some(({ kind }) => kind === 'acquire'));

const spell = (node: Node): string => textOf(unwrap(node)).replaceAll(/\s+/g, ' ');

/** Only an expression whose value the run has seen to be the key may name it. */
function nameKey(command: Command, { call, pattern }: LockCall): string {
  const { callStack, site, library } = command;
  const below = callStack.slice(0, Math.max(callStack.indexOf(call), 0)).reverse();
  const [own, ...inner] = [call, ...below].map((each) => argumentsOf(command, each).key);
  if (own) return spell(own);
  // A library's `mutex.lock()` has no key argument, so its object stands for the key.
  const object =
    library && site.type === 'CallExpression' && isConstructedWithKey(library) ? calledOn(site) : null;
  const named = inner.find(Boolean) ?? (object?.type === 'ThisExpression' ? null : object);
  return pattern ?? (named ? spell(named) : '*');
}

/** The lock among the keys of a DEL, which has one effect for each of them. */
function findHeldKey({ call, keys, op }: RedisCommand, sent: readonly Command[]): Node | undefined {
  const deletes = sent.filter(({ site, effects }) => site === call && effects.length === keys.length);
  return op === 'del'
    ? keys.find((_, index) => deletes.some(({ effects }) => effects[index]?.keyState))
    : undefined;
}
