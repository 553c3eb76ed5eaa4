/** Finds the text of Lua scripts and runs them on the server model. */
import type { SourceFile } from '../../interpreter/files.ts';
import { Module } from '../../interpreter/module.ts';
import type { Activation, Scope } from '../../interpreter/scope.ts';
import {
  constant,
  isListItem,
  propertyIn,
  unknown,
  type Unknown,
  type Value,
} from '../../interpreter/values.ts';
import { canonicalName } from '../../knowledge/command-aliases.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import {
  hasLockWord,
  isAcquireName,
  isClientName,
  isOwnerName,
  isReleaseName,
  isRenewName,
} from '../../knowledge/vocabulary.ts';
import { runScript } from '../../lua/run.ts';
import { lastName, type Node, type Program } from '../../syntax.ts';
import type { ScriptCall } from './arguments.ts';
import { packageOf } from './begin.ts';
import { executeCommand } from './commands.ts';
import type { FieldLocks } from './field-lock.ts';
import { executeHashLockCommand } from './hash-lock.ts';
import { noteFailedRelease, noteOwnerCheck } from './owner-checks.ts';
import { importsClient } from './packages.ts';
import type { Command, Server } from './server.ts';

export interface NamedScript {
  readonly text: Value;
  /** The number of keys; null if each call passes it. */
  readonly keys: number | null;
}

/** The script definitions that a file's syntax shows, by the name of the custom command. */
export type ScriptDefinitions = (program: Program) => ReadonlyMap<string, Node>;

/** The custom commands and loaded scripts of one run. */
export class Scripts {
  private readonly loaded = new Map<string, Value>();
  private readonly defined = new Map<string, Value>();
  private readonly definitionsIn: ScriptDefinitions;

  constructor(definitionsIn: ScriptDefinitions) {
    this.definitionsIn = definitionsIn;
  }

  /** Records an executed `defineCommand`. It takes precedence over the prescan, because local variables are resolved. */
  define([name, definition]: readonly Value[]): void {
    if (name?.kind === 'constant' && definition) this.defined.set(String(name.value), definition);
  }

  /** The script behind `client.release(key, token)`. */
  named(method: string, client: Value | null, { activation }: Scope): NamedScript | null {
    const definition =
      this.defined.get(method) ??
      this.findDefinition(method, activation) ??
      (packageOf(client) ? this.findBesideClient(method, activation) : undefined) ??
      (mayBeLockCommand(method, client) ? this.findInProject(method, activation) : undefined);
    if (!definition) return null;
    const text = firstProperty(definition, 'lua', 'SCRIPT', 'script');
    const keys = firstProperty(definition, 'numberOfKeys', 'NUMBER_OF_KEYS');
    if (!text) return null;
    return { text, keys: keys?.kind === 'constant' ? Number(keys.value) : null };
  }

  /** Looks in the file of the call, and then in those of its callers. */
  private findDefinition(method: string, { module, caller }: Activation): Value | undefined {
    const definitions = this.definitionsIn(module.program);
    const isNamedByConstant = ({ parent }: Node): boolean => {
      const [name] = parent?.type === 'CallExpression' && parent.arguments.length > 1 ? parent.arguments : [];
      const value = name && module.evaluate(name);
      return value?.kind === 'constant' && value.value === method;
    };
    const node = definitions.get(method) ?? definitions.values().find(isNamedByConstant);
    if (node) return module.evaluate(node);
    let outer = caller;
    while (outer?.module === module) outer = outer.caller;
    return outer ? this.findDefinition(method, outer) : undefined;
  }

  /** Looks in the imported files that use a client package. */
  private findBesideClient(method: string, { module }: Activation): Value | undefined {
    const users = [...module.files.imported.values()].filter(({ program }) => importsClient(program));
    return this.findOnlyDefinition(method, module, users);
  }

  private findInProject(method: string, { module }: Activation): Value | undefined {
    const { files, path } = module;
    const sources = files.scripts?.findDefiners(path, method) ?? [];
    const definers = sources.flatMap((source) => files.find(path, source) ?? []);
    return this.findOnlyDefinition(method, module, definers);
  }

  /** If several files define the command, it stays unknown. */
  private findOnlyDefinition(
    method: string,
    module: Module,
    files: readonly SourceFile[],
  ): Value | undefined {
    const [file, another] = files.filter(({ program }) => this.definitionsIn(program).has(method));
    const node = file && !another ? this.definitionsIn(file.program).get(method) : undefined;
    return file && node && module.run.untraced(() => module.openFile(file).evaluate(node));
  }

  /** The text of Upstash's `redis.createScript(text)`, whose methods take only the keys and the arguments. */
  createdBy(script: Value): Value | undefined {
    return script.kind === 'unknown' && script.name === 'createScript' ? script.from[1] : undefined;
  }

  /** Implements SCRIPT LOAD, returning a symbolic hash. */
  load(args: readonly Value[]): Value {
    const text = args.at(-1) ?? constant('');
    const hash = unknown(`sha(${text.id})`, 'computed', { name: 'sha', from: [text] });
    this.loaded.set(hash.id, text);
    return hash;
  }

  /** Resolves a hash or a script object to the script's text. */
  textOf(script: Value): Value {
    const text = this.loaded.get(script.id) ?? firstProperty(script, 'SCRIPT', 'script', 'lua');
    if (text) return text;
    // `new Script(text)`, `createHash('sha1').update(text)`
    const [from] = script.kind === 'unknown' ? script.from.filter(isLua) : [];
    return from ?? script;
  }
}

const firstProperty = (value: Value, ...names: string[]): Value | undefined =>
  names.map((name) => propertyIn(value, name)).find(Boolean);

/** The names only decide whether the project is searched for a definition. */
const mayBeLockCommand = (method: string, client: Value | null): boolean =>
  client?.kind === 'unknown' &&
  (packageOf(client) !== null || isClientName(client.name)) &&
  !commandSpec(canonicalName(method)) &&
  [hasLockWord, isAcquireName, isReleaseName, isRenewName, isOwnerName].some((test) => test(method));

const isLua = (value: Value): boolean =>
  value.kind === 'constant'
    ? typeof value.value === 'string' && value.value.includes('redis.')
    : value.kind === 'template';

export function runOnServer(call: ScriptCall, server: Server, command: Command, fields: FieldLocks): Value {
  const { script, keys, args } = call;
  if (script.kind === 'constant') command.script = String(script.value);
  try {
    const result = runScript(script, keys, args, {
      onCompare: (left, right) => {
        noteOwnerCheck(server, command, left, right);
      },
      onError: (error) => {
        const dependsOnArguments = error.kind === 'missingArgument' || error.kind === 'runtime';
        if (!dependsOnArguments || !hasUnknownArity(command)) command.scriptErrors.push(error);
      },
      decide: (value, byDefault) => command.activation.run.decide(value, byDefault),
      send: (word, given, range) => {
        const [name, context] = [word.toLowerCase(), { server, command, range }];
        const onField = fields.asCommandOnLease(name, given, command.activation);
        if (onField) return executeCommand(onField.name, onField.args, context, onField);
        return executeHashLockCommand(word, given, context) ?? executeCommand(name, given, context);
      },
    });
    return result ?? runOpaqueScript(call, server, command);
  } finally {
    noteFailedRelease(server, command);
  }
}

/** Heuristic: an unreadable script with one key and a token is a compare-and-delete, or with a TTL a compare-and-expire. */
function runOpaqueScript({ keys, args }: ScriptCall, server: Server, command: Command): Value {
  const [[key, another], [token, ttl, more]] = [keys, args];
  if (!key || !token || another || more)
    return unknown(`script#${command.number}`, 'result', { name: 'eval', from: key ? [key] : [] });
  return constant(Number(changeIfOwner(server, command, key, token, ttl)));
}

/** Deletes a key that holds the token or, given a TTL in milliseconds, renews it. False if it holds something else. */
export function changeIfOwner(
  server: Server,
  command: Command,
  key: Value,
  token: Value,
  ttl?: Value,
): boolean {
  const context = { server, command, range: null };
  if (!ttl) return executeCommand('delifeq', [key, token], context).id !== '0';
  const words = [key, token, constant('IFEQ'), token, constant('PX'), ttl];
  return executeCommand('set', words, context).id === '"OK"';
}

/** True for a parameter such as `extra = []`. A client spreads it. */
const defaultsToList = ({ name }: Unknown, { fn }: Activation): boolean =>
  !!fn?.params.some(
    (param) =>
      param.type === 'AssignmentPattern' &&
      param.right.type === 'ArrayExpression' &&
      lastName(param.left) === name,
  );

/** True if a call may pass more keys or arguments than the run saw: through a spread, an unknown array, or a value that it took for a callback. */
const hasUnknownArity = ({ args, written, callStack, activation }: Command): boolean =>
  callStack.some((call) => activation.run.openSpreads.has(call)) ||
  written.some((value, index) => {
    if (value.kind === 'list') return value.open || written[index + 1]?.kind === 'unknown';
    // The Go frontend appends the command's context as an abort signal.
    if (value.kind === 'object' && !value.properties.has('aborted'))
      return value.open || [...value.properties.values()].some((list) => list.kind !== 'list' || list.open);
    const isDropped = index > 1 && index === written.length - 1 && !args.includes(value);
    return (
      value.kind === 'unknown' &&
      (isListItem(value) ||
        // An unknown value in the place of the count of keys may be an object with the keys and the arguments.
        (index === 1 && written.length === 2) ||
        // The result of unread code may be a list, which a client spreads.
        !!value.guess ||
        isDropped ||
        defaultsToList(value, activation) ||
        /(?:arg[sv]|arguments|keys|params|values)$/i.test(value.name))
    );
  });
