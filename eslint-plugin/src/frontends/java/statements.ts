/** Lowers Java statements. */
import type { Node } from '../../support/types.ts';
import { lowerCatchClauses } from '../catch-clauses.ts';
import { lowerAssertion } from './assertions.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { declaratorsOf, type JavaFile } from './file.ts';
import { field, fieldText, lowerJump, childrenOf, type Syntax } from '../syntax.ts';

export const lowerStatements = (block: Syntax, file: JavaFile): Node[] =>
  childrenOf(block).flatMap((each) => lowerStatement(each, file));

export const lowerBlock = (node: Syntax, file: JavaFile): Node =>
  file.tree.block(node, lowerStatements(node, file));

/** Lowers a block or a single statement to a block. */
const bodyOf = (node: Syntax | null, at: Syntax, file: JavaFile): Node =>
  node?.type === 'block'
    ? lowerBlock(node, file)
    : file.tree.block(node ?? at, node ? lowerStatement(node, file) : []);

function lowerStatement(node: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  const [first] = childrenOf(node);
  const value = (name: string): Node | null => {
    const part = field(node, name);
    return part && lowerExpression(part, file);
  };
  const test = (): Node => value('condition') ?? tree.literal(node, true);
  const body = (): Node => bodyOf(field(node, 'body'), node, file);
  switch (node.type) {
    case 'local_variable_declaration':
      return declaratorsOf(node).map((each) => {
        const [name, init] = [field(each, 'name') ?? each, field(each, 'value')];
        return tree.declare(each, tree.id(name), init && lowerExpression(init, file));
      });
    case 'expression_statement':
      return first ? [lowerAssertion(first, file) ?? tree.run(node, lowerExpression(first, file))] : [];
    case 'return_statement':
      return [tree.returns(node, first ? lowerExpression(first, file) : null)];
    case 'throw_statement':
      return first ? [tree.throws(node, lowerExpression(first, file))] : [];
    case 'if_statement': {
      const otherwise = field(node, 'alternative');
      const then = bodyOf(field(node, 'consequence'), node, file);
      return [tree.when(node, test(), then, otherwise && bodyOf(otherwise, node, file))];
    }
    case 'while_statement':
      return [tree.loop(node, test(), body())];
    case 'do_statement':
      return [tree.make(node, 'DoWhileStatement', { test: test(), body: body() })];
    case 'for_statement': {
      const before = node.childrenForFieldName('init');
      const isDeclared = before[0]?.type === 'local_variable_declaration';
      return [
        tree.block(node, [
          ...before.flatMap((each) =>
            isDeclared ? lowerStatement(each, file) : [tree.run(each, lowerExpression(each, file))],
          ),
          tree.make(node, 'ForStatement', {
            init: null,
            test: value('condition'),
            update: value('update'),
            body: body(),
          }),
        ]),
      ];
    }
    case 'enhanced_for_statement':
      return [tree.forOf(node, tree.id(field(node, 'name') ?? node), value('value'), body())];
    case 'try_statement':
    case 'try_with_resources_statement':
      return lowerTry(node, file);
    case 'switch_expression':
      return [lowerSwitch(node, file)];
    case 'synchronized_statement':
      return [body()];
    case 'block':
    case 'constructor_body':
      return [lowerBlock(node, file)];
    case 'labeled_statement': {
      const [inner] = lowerStatements(node, file);
      return first && inner ? [tree.labelled(first, first.text, inner)] : [];
    }
    case 'break_statement':
    case 'continue_statement':
      return [lowerJump(node, tree)];
    default:
      return [];
  }
}

function lowerTry(node: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  const parts = childrenOf(node);
  const resources = childrenOf(field(node, 'resources')).filter((each) => field(each, 'name'));
  const body = field(node, 'body') ?? node;
  const nameOf = (resource: Syntax): Node => tree.id(field(resource, 'name') ?? resource);
  const held = resources.reduceRight<Node>(
    (inner, resource) => {
      const value = field(resource, 'value');
      const close = tree.run(resource, tree.send(resource, nameOf(resource), 'close', []));
      return tree.block(node, [
        tree.declare(resource, nameOf(resource), value && lowerExpression(value, file), 'const'),
        tree.tryFinally(node, inner, tree.block(resource, [close])),
      ]);
    },
    lowerBlock(body, file),
  );
  // Interrupts are modelled only where they end an infinite loop.
  const endsByInterrupt =
    node.text.includes('InterruptedException') &&
    /\b(?:while\s*\(true|for\s*\(;;)\)/.test(body.text) &&
    !/\b(?:break|return|throw)\b/.test(body.text);
  const caught = parts
    .filter(({ type }) => type === 'catch_clause')
    .filter(
      (each) =>
        endsByInterrupt || !/^(?:final\s+)?InterruptedException\b/.test(childrenOf(each)[0]?.text ?? ''),
    )
    .map((at) => {
      const [param = at] = childrenOf(at);
      return {
        at,
        types: param.text,
        name: fieldText(param, 'name'),
        body: bodyOf(field(at, 'body'), at, file),
      };
    });
  const last = parts.find(({ type }) => type === 'finally_clause');
  if (caught.length === 0 && !last) return [held];
  return [
    tree.make(node, 'TryStatement', {
      block: endsByInterrupt ? tree.block(body, [maybeInterrupt(body, file), held]) : held,
      handler: lowerCatchClauses(caught, tree),
      finalizer: last ? bodyOf(childrenOf(last)[0] ?? null, last, file) : null,
    }),
  ];
}

const maybeInterrupt = (at: Syntax, { tree }: JavaFile): Node =>
  tree.when(at, tree.unknown(at), tree.throws(at, tree.name(at, 'InterruptedException')));

function lowerSwitch(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const subject = field(node, 'condition');
  const groups = childrenOf(field(node, 'body'));
  const cases = groups.flatMap((group): Node[] => {
    const parts = childrenOf(group);
    const labels = parts.filter(({ type }) => type === 'switch_label');
    const statements = parts
      .filter(({ type }) => type !== 'switch_label')
      .flatMap((each) => lowerStatement(each, file));
    // `case PAID -> …` does not fall through.
    const end = group.type === 'switch_rule' ? [tree.breaks(group)] : [];
    const values = labels.flatMap((label) => {
      const given = childrenOf(label);
      return given.length > 0 ? lowerAll(given, file) : [null];
    });
    return values.map((test, index) =>
      tree.make(group, 'SwitchCase', {
        test,
        consequent: index === values.length - 1 ? [...statements, ...end] : [],
      }),
    );
  });
  const discriminant = subject ? lowerExpression(subject, file) : tree.literal(node, 0);
  return tree.make(node, 'SwitchStatement', { discriminant, cases });
}
