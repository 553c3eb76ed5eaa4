/** Describes the calls of a file that act on a lock: what messages quote and fixes edit. */
import {
  argumentsOf,
  comparesToken,
  isConstructedWithKey,
  keyNamesOf,
  localSite,
  type Command,
  type Host,
  type KeyNames,
} from 'lockproof-engine';
import { isClientName } from 'lockproof-engine/vocabulary';
import { once } from '../support/once.js';
import { clientOfType, libraryBehind, moduleOf, onlyLibrary } from '../semantic/client-modules.js';
import { importedType, isTyped } from '../semantic/type-annotations.js';
import { calledOn, objectProperty, unwrap } from '../semantic/ast.js';
import { contains, propertyName } from 'lockproof-engine/syntax';
import type { Client } from '../semantic/clients.js';
import type { RedisCommand } from '../semantic/commands.js';
import type { FileFacts } from '../semantic/file.js';
import type { Library } from '../semantic/libraries.js';
import type { CallExpression, Node } from '../support/types.js';

/** One call that acts on a lock. */
export interface LockCall extends KeyNames {
  readonly call: CallExpression;
  /** The command as written; null if a lock library or a helper sends it. */
  readonly command: RedisCommand | null;
  /** The argument that is the key, or that it is built from. */
  readonly keyNode: Node | null;
  /** The key as written. */
  readonly key: string;
  /** True if it compares the owner atomically. */
  readonly compares: boolean;
  /** True if a function that it calls sends the command. */
  readonly isSentElsewhere: boolean;
  /** The module that its client is imported from, if a trace shows it. */
  readonly client: string | null;
  readonly library: Client;
}

type MutableCall = { -readonly [Member in keyof LockCall]: LockCall[Member] };

const isTtl = (argument: Node): boolean =>
  argument.type === 'Literal' ||
  argument.type === 'BinaryExpression' ||
  /ttl|expir|timeout|duration|ms$/i.test(
    argument.type === 'Identifier' ? argument.name : (propertyName(argument) ?? ''),
  );

export class CallDescriber {
  private readonly file: FileFacts;
  private readonly host: Host;
  private readonly commandsAt: (call: Node) => readonly Command[];
  private readonly libraries = new Map<string, Library | null>();

  /** @param commandsAt the traced commands that have a call on their stack */
  constructor(file: FileFacts, host: Host, commandsAt: (call: Node) => readonly Command[]) {
    this.file = file;
    this.host = host;
    this.commandsAt = commandsAt;
  }

  /** Returns the same object for the same site. */
  readonly describeSite: (site: Node) => MutableCall = once((site: Node): MutableCall => {
    const command = this.file.commandOf.get(site) ?? null;
    const isCall = site.type === 'CallExpression';
    const keyNode = isCall ? this.findKeyNode(site, command) : null;
    // `mutex.unlock()` has no key argument, so the lock is named after its object.
    const named = keyNode ?? (isCall ? calledOn(site) : null) ?? site;
    const findLibrary = (module: string | null): Client =>
      this.findClientLibrary(command?.receiver ?? null, module);
    return {
      call: site as CallExpression,
      command,
      keyNode,
      key: this.file.sourceCode.getText(unwrap(named)).replaceAll(/\s+/g, ' '),
      compares: false,
      isSentElsewhere: false,
      client: null,
      pattern: null,
      names: [],
      words: '',
      // It may parse other files, and only fixes need it.
      get library() {
        return findLibrary(this.client);
      },
    };
  });

  /** One call may send several commands; the first one names the key. */
  describeCommand(command: Command, site: Node = localSite(command)): LockCall {
    const call = this.describeSite(site);
    if (call.names.length === 0) Object.assign(call, keyNamesOf(command));
    call.compares ||= comparesToken(command);
    call.isSentElsewhere = command.site !== site;
    call.client ??= command.client;
    return call;
  }

  /** The library of the client that sends a command, also if another file creates the client. */
  readonly libraryAt = (call: Node): Library | null => {
    const traced = this.commandsAt(call).find(({ site, client }) => site === call && client !== null);
    const receiver = this.file.commandOf.get(call)?.receiver;
    const module = traced?.client ?? (receiver ? moduleOf(this.file.sourceCode, receiver) : null);
    return this.libraryOfModule(module, call.type === 'CallExpression' ? propertyName(call.callee) : null);
  };

  readonly libraryOf = (expression: Node): Library | null =>
    this.libraryOfModule(moduleOf(this.file.sourceCode, expression));

  private findKeyNode(call: CallExpression, written: RedisCommand | null): Node | null {
    const sent = this.commandsAt(call);
    if (sent.some(({ site, library }) => site === call && isConstructedWithKey(library))) return null;
    if (written?.keys[0]) return written.keys[0];
    for (const command of sent) {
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
    return (
      (argument?.type === 'ObjectExpression' ? objectProperty(argument, 'key')?.value : null) ?? argument
    );
  }

  private findClientLibrary(receiver: Node | null, tracedModule: string | null): Client {
    const { sourceCode } = this.file;
    const type = receiver && importedType(sourceCode, receiver);
    const typed = type && clientOfType(this.host, type);
    if (typed !== null) return typed;
    const module = tracedModule ?? (receiver && moduleOf(sourceCode, receiver));
    if (module !== null) return this.libraryOfModule(module);
    return receiver && !isTyped(sourceCode, receiver) ? onlyLibrary(sourceCode.ast) : null;
  }

  private libraryOfModule(module: string | null, method: string | null = null): Library | null {
    if (module === null) return null;
    const id = `${module} ${method ?? ''}`;
    if (!this.libraries.has(id)) this.libraries.set(id, libraryBehind(this.host, module, method));
    return this.libraries.get(id) ?? null;
  }
}
