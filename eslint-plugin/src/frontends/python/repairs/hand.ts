/** Writes repairs in Python, for redis-py and whatever has its methods. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import type { FixEmitter, Sent } from '../../repairs/hand.js';
import { helpersFor, indentedBy, type Helper } from '../../repairs/helpers.js';
import { indentIn } from '../../repairs/places.js';
import { argumentsOf, field, childrenOf } from '../../syntax.js';
import { COMMANDS } from '../clients.js';
import { argumentFor } from '../commands.js';
import { isRedisClient } from './client.js';
import { expire } from './expiry.js';
import { releaser, renewer } from './helpers.js';
import { importsOf } from './imports.js';

const DOES: ReadonlyMap<string, Sent['does']> = new Map(
  Object.entries({
    set: 'takes',
    setnx: 'takes',
    add: 'takes',
    delete: 'deletes',
    unlink: 'deletes',
    expire: 'extends',
    pexpire: 'extends',
  } as const),
);

const isAwaited = ({ parent }: Syntax): boolean => parent?.type === 'await';

const isBeside = (above: Syntax, below: Syntax): boolean =>
  above.endPosition.row + 1 === below.startPosition.row;

export function handFor(root: Syntax): FixEmitter {
  const { text } = root;
  const imports = importsOf(root);
  const helpers = helpersFor(text);
  let first: Syntax | null = null;

  const logger = /^(\w*log(?:ger)?)[ \t]*[:=]|^from \w+ import (logger)\b/im.exec(text);
  const warn = (message: string): string =>
    `${logger?.[1] ?? logger?.[2] ?? imports.module('logging')}.warning(${message.includes('{') ? 'f' : ''}"${message}")`;
  const callOf = (at: Syntax, helper: Helper, args: readonly string[]): string => {
    if (!first || at.startIndex < first.startIndex) first = at;
    return helpers.call(helper, args);
  };
  const helpersAt = (call: Syntax): Parameters<typeof releaser>[0] => ({
    isAsync: isAwaited(call),
    imports,
    warn,
  });

  return {
    functions: ['function_definition'],
    blocks: ['block', 'module'],
    names: ['token', 'lock_token', 'own_token'],
    sentBy: (call) => {
      const called = field(call, 'function');
      const [client, name] = [called && field(called, 'object'), called && field(called, 'attribute')?.text];
      const does = DOES.get(name ?? '');
      const command = COMMANDS.get(name ?? '');
      if (!client || !does || !command) return null;
      const args = argumentsOf(call);
      const [key, ...rest] = command.params.map((param) =>
        argumentFor(param.split('|')[0] ?? '', command.params, args),
      );
      const isPlain = does !== 'deletes' || args.length === 1;
      return key && isPlain ? { call, does, client, key, rest: rest.filter((one) => one !== null) } : null;
    },
    newToken: () => `${imports.named('uuid4', 'uuid')}().hex`,
    declare: (name, value) => `${name} = ${value}`,
    compare: (sent, token) => {
      const { call, does, client, key, rest } = sent;
      if (does === 'takes' || !isRedisClient(client)) return null;
      const name = field(field(call, 'function') ?? call, 'attribute')?.text ?? '';
      const helper = does === 'deletes' ? releaser(helpersAt(call)) : renewer(helpersAt(call), name);
      return callOf(call, helper, [client.text, key.text, token, ...rest.map((one) => one.text)]);
    },
    comparisons: ['comparison_operator'],
    sidesOf: childrenOf,
    refuses: (_, answer) => `not ${answer}`,
    holds: (release) => {
      const lock = field(field(release, 'function') ?? release, 'object');
      return lock && `${isAwaited(release) ? 'await ' : ''}${lock.text}.owned()`;
    },
    when: (condition, statement, margin) => `if ${condition}:\n${margin}${indentIn(text)}${statement}`,
    warn: (key) => warn(`${/^[\w.]+$/.test(key) ? `lock {${key}}` : 'the lock'} was lost before its release`),
    refuse: 'raise RuntimeError("somebody else holds the lock")',
    expire,
    added: () => {
      let top = first;
      while (top?.parent?.parent) top = top.parent;
      // A note above a function belongs to it.
      while (top?.previousSibling?.type === 'comment' && isBeside(top.previousSibling, top))
        top = top.previousSibling;
      const start = top?.startIndex ?? 0;
      const written = helpers.added().map((one) => `${indentedBy(indentIn(text), one)}\n\n`);
      return [...imports.edits(), ...written.map((text): Edit => ({ range: [start, start], text }))];
    },
  };
}
