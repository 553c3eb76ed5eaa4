/** Statements of Java as those of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { catching } from '../catching.js';
import { assertion } from './assertions.js';
import { expression } from './expressions.js';
import { declaratorsOf, type JavaFile } from './file.js';
import { field, jumpOf, labelled, partsOf } from '../syntax.js';

export const statementsOf = (block: Syntax, file: JavaFile): Node[] =>
  partsOf(block).flatMap((each) => statement(each, file));

export const blockOf = (node: Syntax, file: JavaFile): Node =>
  file.tree.block(node, statementsOf(node, file));

/** What stands where one statement may stand. */
const bodyOf = (node: Syntax | null, at: Syntax, file: JavaFile): Node =>
  node?.type === 'block'
    ? blockOf(node, file)
    : file.tree.block(node ?? at, node ? statement(node, file) : []);

function statement(node: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  const [first] = partsOf(node);
  const value = (name: string): Node | null => {
    const part = field(node, name);
    return part && expression(part, file);
  };
  const test = (): Node => value('condition') ?? tree.literal(node, true);
  const body = (): Node => bodyOf(field(node, 'body'), node, file);
  switch (node.type) {
    case 'local_variable_declaration':
      return declaratorsOf(node).map((each) => {
        const [name, init] = [field(each, 'name') ?? each, field(each, 'value')];
        return tree.declare(each, tree.name(name, name.text), init && expression(init, file));
      });
    case 'expression_statement':
      return first ? [assertion(first, file) ?? tree.run(node, expression(first, file))] : [];
    case 'return_statement':
      return [tree.make(node, 'ReturnStatement', { argument: first ? expression(first, file) : null })];
    case 'throw_statement':
      return first ? [tree.make(node, 'ThrowStatement', { argument: expression(first, file) })] : [];
    case 'if_statement': {
      const otherwise = field(node, 'alternative');
      const then = bodyOf(field(node, 'consequence'), node, file);
      return [tree.when(node, test(), then, otherwise && bodyOf(otherwise, node, file))];
    }
    case 'while_statement':
      return [tree.make(node, 'WhileStatement', { test: test(), body: body() })];
    case 'do_statement':
      return [tree.make(node, 'DoWhileStatement', { test: test(), body: body() })];
    case 'for_statement': {
      const before = node.childrenForFieldName('init');
      const isDeclared = before[0]?.type === 'local_variable_declaration';
      return [
        tree.block(node, [
          ...before.flatMap((each) =>
            isDeclared ? statement(each, file) : [tree.run(each, expression(each, file))],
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
    case 'enhanced_for_statement': {
      const name = field(node, 'name') ?? node;
      return [
        tree.make(node, 'ForOfStatement', {
          left: tree.declare(name, tree.name(name, name.text), null, 'const'),
          right: value('value'),
          body: body(),
          await: false,
        }),
      ];
    }
    case 'try_statement':
    case 'try_with_resources_statement':
      return tried(node, file);
    case 'switch_expression':
      return [choice(node, file)];
    case 'synchronized_statement':
      return [body()];
    case 'block':
    case 'constructor_body':
      return [blockOf(node, file)];
    case 'labeled_statement':
      return labelled(node, tree, (part) => statement(part, file));
    case 'break_statement':
    case 'continue_statement':
      return [jumpOf(node, tree)];
    default:
      return [];
  }
}

function tried(node: Syntax, file: JavaFile): Node[] {
  const { tree } = file;
  const parts = partsOf(node);
  const resources = partsOf(field(node, 'resources')).filter((each) => field(each, 'name'));
  const body = field(node, 'body') ?? node;
  const nameOf = (resource: Syntax): Node => {
    const name = field(resource, 'name') ?? resource;
    return tree.name(name, name.text);
  };
  const held = resources.reduceRight<Node>(
    (inner, resource) => {
      const value = field(resource, 'value');
      const close = tree.run(resource, tree.send(resource, nameOf(resource), 'close', []));
      return tree.block(node, [
        tree.declare(resource, nameOf(resource), value && expression(value, file), 'const'),
        tree.make(node, 'TryStatement', {
          block: inner,
          handler: null,
          finalizer: tree.block(resource, [close]),
        }),
      ]);
    },
    blockOf(body, file),
  );
  // Nobody interrupts a thread here.
  const caught = parts
    .filter(({ type }) => type === 'catch_clause')
    .filter((each) => !/^(?:final\s+)?InterruptedException\b/.test(partsOf(each)[0]?.text ?? ''))
    .map((at) => {
      const [param = at] = partsOf(at);
      return {
        at,
        types: param.text,
        name: field(param, 'name')?.text ?? '',
        body: bodyOf(field(at, 'body'), at, file),
      };
    });
  const last = parts.find(({ type }) => type === 'finally_clause');
  if (caught.length === 0 && !last) return [held];
  return [
    tree.make(node, 'TryStatement', {
      block: held,
      handler: catching(caught, tree),
      finalizer: last ? bodyOf(partsOf(last)[0] ?? null, last, file) : null,
    }),
  ];
}

function choice(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const subject = field(node, 'condition');
  const groups = partsOf(field(node, 'body'));
  const cases = groups.flatMap((group): Node[] => {
    const parts = partsOf(group);
    const labels = parts.filter(({ type }) => type === 'switch_label');
    const statements = parts
      .filter(({ type }) => type !== 'switch_label')
      .flatMap((each) => statement(each, file));
    // `case PAID -> …` ends by itself.
    const end = group.type === 'switch_rule' ? [tree.make(group, 'BreakStatement', { label: null })] : [];
    const values = labels.flatMap((label) => {
      const given = partsOf(label);
      return given.length > 0 ? given.map((each) => expression(each, file)) : [null];
    });
    return values.map((test, index) =>
      tree.make(group, 'SwitchCase', {
        test,
        consequent: index === values.length - 1 ? [...statements, ...end] : [],
      }),
    );
  });
  const discriminant = subject ? expression(subject, file) : tree.literal(node, 0);
  return tree.make(node, 'SwitchStatement', { discriminant, cases });
}
