/** Lowers `with` statements. */
import type { Node } from '../../support/types.ts';
import { field, childrenOf, type Syntax } from '../syntax.ts';
import { applyAtomic, startsTransaction } from './database.ts';
import { lowerExpression, lowerTarget } from './expressions.ts';
import { calleeOf, lastName, type PythonFile } from './file.ts';
import { holdsLock } from './locks.ts';
import { lowerStatements } from './statements.ts';

export function lowerWith(node: Syntax, file: PythonFile): Node[] {
  const body = field(node, 'body') ?? node;
  const items = childrenOf(childrenOf(node).find(({ type }) => type === 'with_clause')).flatMap((item) => {
    const value = field(item, 'value') ?? item;
    return value.type === 'tuple' ? childrenOf(value) : [value];
  });
  const enter = ([item, ...rest]: readonly Syntax[]): Node[] =>
    item ? lowerItem(item, file, () => enter(rest)) : lowerStatements(body, file);
  return enter(items);
}

/** Lowers the further items and the block. */
type Inner = () => Node[];

/** `given as alias` */
function partsOf(item: Syntax): [given: Syntax, alias: Syntax | undefined] {
  if (item.type !== 'as_pattern') return [item, undefined];
  return [childrenOf(item)[0] ?? item, childrenOf(field(item, 'alias'))[0]];
}

function lowerItem(item: Syntax, file: PythonFile, inner: Inner): Node[] {
  const { tree, outline, typeOf } = file;
  const [given, alias] = partsOf(item);
  const factory = given.type === 'call' ? lastName(calleeOf(given).text) : (typeOf.get(given.text) ?? '');
  if (factory === 'suppress') return [suppressed(item, inner(), file)];
  if (outline.managers.has(factory)) return [lowerGeneratorManager(item, file, inner)];
  if (holdsLock(given, file)) return lowerManager(item, ['acquire', 'release'], file, inner);
  if (outline.contexts.has(factory)) {
    const isAsync = item.parent?.parent?.parent?.text.startsWith('async') ?? false;
    const names = isAsync ? ['__aenter__', '__aexit__'] : ['__enter__', '__exit__'];
    return lowerManager(item, names, file, inner);
  }
  const block = applyAtomic([given], inner(), tree);
  // Other context managers, such as files and in-process locks, are not modelled.
  if (!alias) return block;
  const target = lowerTarget(alias, file);
  const value = startsTransaction(given) ? tree.unknown(given) : lowerExpression(given, file);
  return [tree.declare(item, target, value, 'var'), ...block];
}

/** A `@contextmanager` generator yields once and resumes when the block exits. */
function lowerGeneratorManager(
  item: Syntax,

  file: PythonFile,
  inner: Inner,
): Node {
  const [given, alias] = partsOf(item);
  const { tree, loop } = file;
  const left = alias ? lowerTarget(alias, file) : tree.name(item, `handed@${item.startIndex}`);
  const made = lowerExpression(given, file);
  if (loop) loop.isNamed = true;
  return tree.make(item, 'ForOfStatement', {
    left: tree.declare(item, left, null, 'var'),
    right: made.type === 'AwaitExpression' ? made.argument : made,
    body: tree.block(item, inner()),
    await: true,
  });
}

function lowerManager(
  item: Syntax,

  [enter = '', exit = '']: string[],
  file: PythonFile,
  inner: Inner,
): Node[] {
  const [given, alias] = partsOf(item);
  const { tree } = file;
  const manager = (): Node => tree.name(item, `manager@${item.startIndex}`);
  const entered = tree.send(given, manager(), enter, []);
  return [
    tree.declare(given, manager(), lowerExpression(given, file), 'const'),
    alias ? tree.declare(item, lowerTarget(alias, file), entered, 'var') : tree.run(given, entered),
    tree.tryFinally(
      item,
      tree.block(item, inner()),
      tree.block(given, [tree.run(given, tree.send(given, manager(), exit, []))]),
    ),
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

/** Members through which the block can test whether it holds the lock. */
const EXPOSES_STATE =
  /(?:self\.|def )(?!_)\w*(?:acquired|locked|own(?:ed|s)|held|has_|have_|got|success|is_)|__bool__/;

/**
 * Synthesises a typical `with` block for a class whose `__enter__` ignores the acquire result, since its
 * users are in other files.
 */
export function synthesizeWithBlock(owner: Syntax, { tree }: PythonFile): Node[] {
  const methods = childrenOf(field(owner, 'body'));
  const method = (name: string): Syntax | undefined =>
    methods.find((each) => field(each, 'name')?.text === name);
  const kind = method('__enter__') ? '' : 'a';
  const [type, enter, factory] = [field(owner, 'name'), method(`__${kind}enter__`), method('__init__')];
  const at = enter?.descendantsOfType('call').find((call) => ACQUIRES.test(call.text) && standsAlone(call));
  if (!type || !at || !enter || !factory) return [];
  if (EXPOSES_STATE.test(owner.text) || /\breturn (?!self\s*$)/m.test(enter.text)) return [];
  // Parameters keep their defaults, except the TTL.
  const names = childrenOf(field(factory, 'parameters'))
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
    tree.declare(at, manager(), tree.construct(at, tree.name(at, type.text), names.map(named))),
    step('enter'),
    tree.tryFinally(
      at,
      tree.block(at, [tree.run(at, tree.invoke(at, tree.name(at, 'block'), []))]),
      tree.block(at, [step('exit')]),
    ),
  ]);
  const params = names.filter((name) => name !== 'undefined').map(named);
  return [tree.fn(at, 'FunctionDeclaration', named(`with ${type.text}`), params, body)];
}
