/** Lowers `switch` and `select`. */
import type { Node } from '../../support/types.ts';
import { field, childrenOf, type Syntax } from '../syntax.ts';
import type { Tree } from '../tree.ts';
import { lowerExpression } from './expressions.ts';
import { itemsOf, type GoFile } from './file.ts';
import { lowerSequence } from './control-flow.ts';
import { lowerStatement } from './statements.ts';

/** A nondeterministic condition, decided again in each loop iteration. */
const unknownCondition = (at: Syntax, tree: Tree): Node =>
  tree.binary(at, tree.callGlobal(at, 'Math', 'random'), '>', tree.literal(at, 0.5));

/** Lowers the cases to an if-chain, inside a `switch` so that `break` keeps its target. */
export function lowerSwitch(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const subject = field(node, 'value');
  const initializer = field(node, 'initializer');
  const kept = (): Node =>
    tree.name(subject ?? node, field(node, 'alias')?.text ?? `value@${node.startIndex}`);
  const cases = childrenOf(node).filter(({ type }) => type.endsWith('_case'));
  const bodyOf = (each: Syntax): Node => {
    const body = childrenOf(each).flatMap((part) => (part.type === 'statement_list' ? childrenOf(part) : []));
    const received = field(each, 'communication');
    return tree.block(each, [
      ...(received ? lowerStatement(received, file) : []),
      ...lowerSequence(body, file),
    ]);
  };
  const testOf = (each: Syntax): Node => {
    const values = itemsOf(field(each, 'value')).map((value) =>
      subject ? isCase(value, kept(), file) : lowerExpression(value, file),
    );
    const types = each.childrenForFieldName('type').filter(({ isNamed }) => isNamed);
    const [first, ...others] = [...values, ...types.map((type) => hasType(type, kept, tree))];
    if (each.type === 'communication_case') return unknownCondition(each, tree);
    if (!first) return tree.name(each, `case@${tree.idOf(each)}`);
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
    ...(initializer ? lowerStatement(initializer, file) : []),
    ...(subject ? [tree.declare(subject, kept(), lowerExpression(subject, file))] : []),
  ];
  return before.length > 0 ? tree.block(node, [...before, made]) : made;
}

/** Boolean cases test truthiness, because the Redis model replies "OK" or 1 where the client returns true. */
function isCase(value: Syntax, subject: Node, file: GoFile): Node {
  if (value.type === 'true') return subject;
  if (value.type === 'false') return file.tree.not(value, subject);
  return file.tree.binary(value, subject, '===', lowerExpression(value, file));
}

/** The types of Redis replies are known; any other type test is an unknown condition. */
function hasType(type: Syntax, value: () => Node, tree: Tree): Node {
  const is = (known: number | string | null): Node =>
    tree.binary(type, value(), '===', tree.literal(type, known));
  const either = (left: Node, right: Node): Node => tree.binary(type, left, '||', right);
  if (type.text === 'nil') return is(null);
  const isOther = tree.not(type, [0, 1, 'OK', null].map(is).reduce(either));
  const guess = tree.binary(type, isOther, '&&', tree.name(type, `case@${tree.idOf(type)}`));
  return [...(REPLIES_BY_TYPE[type.text] ?? []).map(is), guess].reduce(either);
}

const REPLIES_BY_TYPE: Readonly<Record<string, readonly (number | string)[]>> = {
  int64: [0, 1],
  int: [0, 1],
  string: ['OK'],
};
