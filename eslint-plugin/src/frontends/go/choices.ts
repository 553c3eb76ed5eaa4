/** `switch` and `select`. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { field, partsOf } from '../syntax.js';
import type { Tree } from '../tree.js';
import { expression } from './expressions.js';
import { itemsOf, type GoFile } from './file.js';
import { sequence } from './order.js';
import { statement } from './statements.js';

/** Something from outside, which may come in any round of a loop. */
const happens = (at: Syntax, tree: Tree): Node =>
  tree.binary(
    at,
    tree.call(at, tree.member(at, tree.name(at, 'Math'), 'random'), []),
    '>',
    tree.literal(at, 0.5),
  );

/** One condition after the other, within something that `break` ends. */
export function choice(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const subject = field(node, 'value');
  const initializer = field(node, 'initializer');
  const kept = (): Node =>
    tree.name(subject ?? node, field(node, 'alias')?.text ?? `value@${node.startIndex}`);
  const cases = partsOf(node).filter(({ type }) => type.endsWith('_case'));
  const bodyOf = (each: Syntax): Node => {
    const body = partsOf(each)
      .filter(({ type }) => type === 'statement_list')
      .flatMap(partsOf);
    const received = field(each, 'communication');
    return tree.block(each, [...(received ? statement(received, file) : []), ...sequence(body, file)]);
  };
  const testOf = (each: Syntax): Node => {
    const values = itemsOf(field(each, 'value')).map((value) =>
      subject ? isCase(value, kept(), file) : expression(value, file),
    );
    const types = each.childrenForFieldName('type').filter(({ isNamed }) => isNamed);
    const [first, ...others] = [...values, ...types.map((type) => hasType(type, kept, tree))];
    if (each.type === 'communication_case') return happens(each, tree);
    if (!first) return tree.name(each, `case@${each.startIndex}`);
    return others.reduce((left, right) => tree.binary(each, left, '||', right), first);
  };
  const last = cases.find(({ type }) => type === 'default_case');
  const chain = cases
    .filter((each) => each !== last)
    .reduceRight<Node | null>(
      (rest, each) => tree.when(node, testOf(each), bodyOf(each), rest),
      last ? bodyOf(last) : null,
    );
  const only = tree.make(node, 'SwitchCase', { test: null, consequent: chain ? [chain] : [] });
  const made = tree.make(node, 'SwitchStatement', { discriminant: tree.literal(node, 0), cases: [only] });
  const before = [
    ...(initializer ? statement(initializer, file) : []),
    ...(subject ? [tree.declare(subject, kept(), expression(subject, file))] : []),
  ];
  return before.length > 0 ? tree.block(node, [...before, made]) : made;
}

/** A truth is one, however the client spells its answer. */
function isCase(value: Syntax, subject: Node, file: GoFile): Node {
  if (value.type === 'true') return subject;
  if (value.type === 'false') return file.tree.not(value, subject);
  return file.tree.binary(value, subject, '===', expression(value, file));
}

/** The type of what Redis answers is known; any other is guessed. */
function hasType(type: Syntax, value: () => Node, tree: Tree): Node {
  const is = (known: number | string | null): Node =>
    tree.binary(type, value(), '===', tree.literal(type, known));
  const either = (left: Node, right: Node): Node => tree.binary(type, left, '||', right);
  if (type.text === 'nil') return is(null);
  const isOther = tree.not(type, [0, 1, 'OK', null].map(is).reduce(either));
  const guess = tree.binary(type, isOther, '&&', tree.name(type, `case@${type.startIndex}`));
  return [...(ANSWERS_OF_TYPE[type.text] ?? []).map(is), guess].reduce(either);
}

const ANSWERS_OF_TYPE: Readonly<Record<string, readonly (number | string)[]>> = {
  int64: [0, 1],
  int: [0, 1],
  string: ['OK'],
};
