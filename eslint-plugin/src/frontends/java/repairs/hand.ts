/** Writes repairs in Java, for Spring's templates, Jedis, Lettuce and Redisson. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import type { FixEmitter, Sent } from '../../repairs/hand.js';
import { helpersFor, indentedBy } from '../../repairs/helpers.js';
import { indentIn, withoutLine } from '../../repairs/places.js';
import { argumentsOf, field, childrenOf } from '../../syntax.js';
import { clientOf } from '../commands.js';
import { CLIENTS } from './clients.js';
import { releaser } from './helpers.js';
import { importsOf } from './imports.js';
import { warnerFor } from './logger.js';

const DOES: ReadonlyMap<string, Sent['does']> = new Map(
  Object.entries({
    setIfAbsent: 'takes',
    setnx: 'takes',
    set: 'takes',
    delete: 'deletes',
    del: 'deletes',
    unlink: 'deletes',
    expire: 'extends',
  } as const),
);

const nameOf = (call: Syntax): string => field(call, 'name')?.text ?? '';

export function handFor(root: Syntax): FixEmitter {
  const { text } = root;
  const imports = importsOf(root);
  const helpers = helpersFor(text);
  const warn = warnerFor(root, imports);
  const indent = indentIn(text);
  const home = root.namedChildren.find(({ type }) => type === 'class_declaration');

  /** As it is declared, with what stands between `<` and `>`. */
  const typeOf = (name: string): string =>
    root
      .descendantsOfType(['field_declaration', 'formal_parameter', 'local_variable_declaration'])
      .find((one) => (field(field(one, 'declarator') ?? one, 'name') ?? one).text === name)
      ?.childForFieldName('type')?.text ?? '';

  const refuses = (call: Syntax, answer: string): string | null => {
    const name = nameOf(call);
    const [first] = argumentsOf(call);
    if (/^(?:execute|eval(?:sha)?)$/i.test(name) && first) {
      const isTruth =
        typeOf(first.text).includes('<Boolean>') || call.text.includes('ScriptOutputType.BOOLEAN');
      return `!${isTruth ? 'Boolean.TRUE' : 'Long.valueOf(1)'}.equals(${answer})`;
    }
    if (name === 'setIfAbsent') return `!Boolean.TRUE.equals(${answer})`;
    if (name === 'set') return `!"OK".equals(${answer})`;
    const own = root.descendantsOfType('method_declaration').find((one) => nameOf(one) === name);
    const isTruth = name === 'tryLock' || /^[bB]oolean$/.test((own && field(own, 'type')?.text) ?? '');
    return isTruth ? `!${answer}` : null;
  };

  return {
    functions: ['method_declaration', 'constructor_declaration'],
    blocks: ['block', 'constructor_body'],
    names: ['token', 'lockToken', 'ownToken'],
    sentBy: (call) => {
      const on = field(call, 'object');
      const does = DOES.get(nameOf(call));
      const [key, ...rest] = argumentsOf(call);
      if (!on || !does || !key || (does === 'deletes' && rest.length > 0)) return null;
      const { client, key: bound } = clientOf(on);
      return bound ? null : { call, does, client, key, rest };
    },
    newToken: () => `${imports.use('java.util.UUID')}.randomUUID().toString()`,
    declare: (name, value) => `String ${name} = ${value};`,
    compare: ({ does, client, key }, token) => {
      const type = typeOf(client.text.replace(/^this\./, ''));
      const known = CLIENTS.find((one) => one.type.test(type));
      return known && home && does === 'deletes'
        ? helpers.call(releaser(known, { type, imports, warn }), [client.text, key.text, token])
        : null;
    },
    comparisons: ['binary_expression', 'method_invocation'],
    sidesOf: (node) => {
      if (node.type === 'binary_expression') return childrenOf(node);
      const [on, args] = [field(node, 'object'), argumentsOf(node)];
      return on && nameOf(node) === 'equals' ? [on, ...args].slice(-2) : [];
    },
    refuses,
    holds: (release) => {
      const lock = field(release, 'object');
      return lock && typeOf(lock.text) === 'RLock' ? `${lock.text}.isHeldByCurrentThread()` : null;
    },
    when: (condition, statement, margin) => `if (${condition}) {\n${margin}${indent}${statement}\n${margin}}`,
    warn: (key) => {
      const [, text] = /^"([^"]*)"$/.exec(key) ?? [];
      return warn(`"lock ${text ?? `" + ${key} + "`} was lost before its release"`);
    },
    refuse: 'throw new IllegalStateException("somebody else holds the lock");',
    expire: (taking, late) => {
      const last = argumentsOf(taking).at(-1);
      const statement = late?.parent;
      if (nameOf(taking) !== 'setIfAbsent' || !last) return null;
      if (late && (nameOf(late) !== 'expire' || statement?.type !== 'expression_statement')) return null;
      const time = late
        ? argumentsOf(late)
            .slice(1)
            .map((arg) => arg.text)
        : ['10', `${imports.use('java.util.concurrent.TimeUnit')}.MINUTES`];
      const added: Edit = { range: [last.endIndex, last.endIndex], text: `, ${time.join(', ')}` };
      return [added, ...(statement ? [withoutLine(statement)] : [])];
    },
    added: () => {
      const end = childrenOf(home ? field(home, 'body') : root).at(-1)?.endIndex ?? 0;
      const written = helpers.added().map((one) => `\n\n${indentedBy(indent, one.trimEnd())}`);
      return [...imports.edits(), ...written.map((text): Edit => ({ range: [end, end], text }))];
    },
  };
}
