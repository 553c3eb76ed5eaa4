/** `with`: what is taken at its begin is given back at its end. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { field, partsOf } from '../syntax.js';
import { expression, placeOf } from './expressions.js';
import { calledBy, lastName, type PythonFile } from './file.js';
import { holdsLock } from './locks.js';
import { statementsOf } from './statements.js';

export function withStatement(node: Syntax, file: PythonFile): Node[] {
  const body = field(node, 'body') ?? node;
  const items = partsOf(partsOf(node).find(({ type }) => type === 'with_clause') ?? null).flatMap((item) => {
    const value = field(item, 'value') ?? item;
    return value.type === 'tuple' ? partsOf(value) : [value];
  });
  const enter = ([item, ...rest]: readonly Syntax[], inside: PythonFile): Node[] =>
    item ? around(item, inside, (within) => enter(rest, within)) : statementsOf(body, inside);
  return enter(items, file);
}

type Inner = (file: PythonFile) => Node[];

function around(item: Syntax, file: PythonFile, inner: Inner): Node[] {
  const { tree, outline, typeOf } = file;
  const [given = item] = item.type === 'as_pattern' ? partsOf(item) : [item];
  const [alias] = partsOf(item.type === 'as_pattern' ? field(item, 'alias') : null);
  const maker = given.type === 'call' ? lastName(calledBy(given).text) : (typeOf.get(given.text) ?? '');
  if (maker === 'suppress') return [suppressed(item, inner(file), file)];
  if (outline.managers.has(maker)) return [eachOf(item, given, alias, file, inner)];
  if (holdsLock(given, file)) return held(item, given, alias, ['acquire', 'release'], file, inner);
  if (outline.contexts.has(maker)) {
    const isAsync = item.parent?.parent?.parent?.text.startsWith('async') ?? false;
    const names = isAsync ? ['__aenter__', '__aexit__'] : ['__enter__', '__exit__'];
    return held(item, given, alias, names, file, inner);
  }
  const block = inner(file);
  if (alias) return [tree.declare(item, placeOf(alias, file), expression(given, file), 'var'), ...block];
  // A lock within the process, a file, a transaction.
  return block;
}

/** A generator for `with` hands out one value, and goes on at the end of the block, however that ends. */
function eachOf(
  item: Syntax,
  given: Syntax,
  alias: Syntax | undefined,
  file: PythonFile,
  inner: Inner,
): Node {
  const { tree, loop } = file;
  const left = alias ? placeOf(alias, file) : tree.name(item, `handed@${item.startIndex}`);
  const made = expression(given, file);
  if (loop) loop.isNamed = true;
  return tree.make(item, 'ForOfStatement', {
    left: tree.declare(item, left, null, 'var'),
    right: made.type === 'AwaitExpression' ? made.argument : made,
    body: tree.block(item, inner(file)),
    await: true,
  });
}

function held(
  item: Syntax,
  given: Syntax,
  alias: Syntax | undefined,
  [enter = '', exit = '']: readonly string[],
  file: PythonFile,
  inner: Inner,
): Node[] {
  const { tree } = file;
  const manager = (): Node => tree.name(item, `manager@${item.startIndex}`);
  const entered = tree.send(given, manager(), enter, []);
  return [
    tree.declare(given, manager(), expression(given, file), 'const'),
    alias ? tree.declare(item, placeOf(alias, file), entered, 'var') : tree.run(given, entered),
    tree.make(item, 'TryStatement', {
      block: tree.block(item, inner(file)),
      handler: null,
      finalizer: tree.block(given, [tree.run(given, tree.send(given, manager(), exit, []))]),
    }),
  ];
}

const suppressed = (item: Syntax, body: readonly Node[], { tree }: PythonFile): Node =>
  tree.make(item, 'TryStatement', {
    block: tree.block(item, body),
    handler: tree.make(item, 'CatchClause', { param: null, body: tree.block(item, []) }),
    finalizer: null,
  });

const ACQUIRES = /^self\.\w*(?:acquire|lock)\w*\(/;

const standsAlone = ({ parent }: Syntax): boolean =>
  (parent?.type === 'await' ? parent.parent : parent)?.type === 'expression_statement';

/** With one of these, the block can ask whether it has the lock. */
const TELLS =
  /(?:self\.|def )(?!_)\w*(?:acquired|locked|own(?:ed|s)|held|has_|have_|got|success|is_)|__bool__/;

/**
 * A class whose `__enter__` drops the answer of its acquire does harm in the blocks of other files. This is such a block, as a
 * function beside the class, with the place of that call.
 */
export function usualBlock(owner: Syntax, { tree }: PythonFile): Node[] {
  const methods = partsOf(field(owner, 'body'));
  const method = (name: string): Syntax | undefined =>
    methods.find((each) => field(each, 'name')?.text === name);
  const kind = method('__enter__') ? '' : 'a';
  const [type, enter, maker] = [field(owner, 'name'), method(`__${kind}enter__`), method('__init__')];
  const at = enter?.descendantsOfType('call').find((call) => ACQUIRES.test(call.text) && standsAlone(call));
  if (!type || !at || !enter || !maker) return [];
  if (TELLS.test(owner.text) || /\breturn (?!self\s*$)/m.test(enter.text)) return [];
  // What has a default keeps it, but for the time to live.
  const names = partsOf(field(maker, 'parameters'))
    .slice(1)
    .filter(({ text }) => /^\w/.test(text))
    .map(({ text }) => {
      const name = text.replace(/\W.*/s, '');
      return !text.includes('=') || new RegExp(`\\b[ep]x *= *self\\._?${name}\\b`).test(owner.text)
        ? name
        : 'undefined';
    });
  const named = (name: string): Node => tree.name(at, name);
  const manager = (): Node => tree.name(at, 'the manager');
  const step = (name: string): Node => tree.run(at, tree.send(at, manager(), `__${kind}${name}__`, []));
  const body = tree.block(at, [
    tree.declare(
      at,
      manager(),
      tree.make(at, 'NewExpression', { callee: tree.name(at, type.text), arguments: names.map(named) }),
    ),
    step('enter'),
    tree.make(at, 'TryStatement', {
      block: tree.block(at, [tree.run(at, tree.wait(at, tree.call(at, tree.name(at, 'block'), [])))]),
      handler: null,
      finalizer: tree.block(at, [step('exit')]),
    }),
  ]);
  return [
    tree.fn(
      at,
      'FunctionDeclaration',
      tree.name(at, `with ${type.text}`),
      names.filter((name) => name !== 'undefined').map(named),
      body,
    ),
  ];
}
