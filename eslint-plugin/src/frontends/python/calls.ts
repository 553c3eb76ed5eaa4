/** Calls: of Redis clients, of functions that everybody knows, of the project, and all others. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, field } from '../syntax.js';
import { placeIn } from '../tree.js';
import { sending } from './commands.js';
import { expression } from './expressions.js';
import { calledBy, handedBy, lastName, type PythonFile } from './file.js';
import { knownCall, takesNoTime } from './known-functions.js';
import { libraryCall } from './locks.js';

export function call(node: Syntax, file: PythonFile): Node {
  const { tree, outline, owner } = file;
  const called = calledBy(node);
  const name = field(called, 'attribute')?.text ?? lastName(called.text);
  const isOwn = called.type === 'identifier' && outline.params.has(name);
  const known = libraryCall(node, file) ?? sending(node, file) ?? (isOwn ? null : knownCall(node, file));
  if (known) return known;
  const isMaker = called.type === 'attribute' && name === '__init__';
  const handed = handedBy(node).slice(isMaker && argumentsOf(node)[0]?.text === 'self' ? 1 : 0);
  const args = inOrder(outline.params.get(isMaker ? (owner?.above ?? '') : name) ?? [], handed, node, file);
  if (called.text === 'super')
    return owner?.above ? tree.make(node, 'Super') : tree.name(node, 'super class');
  // `super().__init__(key)`, `Lock.__init__(self, key)`
  if (isMaker)
    return owner?.above ? tree.call(node, tree.make(node, 'Super'), args) : tree.literal(node, null);
  const callee = placeIn(expression(called, file));
  if (
    outline.classes.has(name) ||
    (called.type === 'identifier' && /^[A-Z]\w*[a-z]/.test(name)) ||
    /^redis\.(?:\w+\.)*[A-Z]\w+$/.test(called.text)
  )
    return tree.make(node, 'NewExpression', { callee, arguments: args });
  const made = tree.call(node, callee, args);
  return takesNoTime(called.text) ? made : tree.wait(node, made);
}

const TIME = /^(?:[ep]x|(?:lock_)?timeout)$|ttl|expir|lease/;

/** Arguments that are given by name, at the places of these names. Where they are not known, as they come. */
function inOrder(params: readonly string[], args: readonly Syntax[], at: Syntax, file: PythonFile): Node[] {
  const { tree } = file;
  const placed: Node[] = [];
  for (const arg of args) {
    if (arg.type === 'dictionary_splat') continue;
    const name = arg.type === 'keyword_argument' ? (field(arg, 'name')?.text ?? '') : '';
    const place = params.indexOf(name);
    const value = expression(field(arg, 'value') ?? arg, file);
    if (place < 0 && name !== '' && params.length > 0) continue;
    placed[place < 0 ? placed.length : place] = value;
  }
  // `**options` may hold a time to live.
  if (args.some(({ type }) => type === 'dictionary_splat'))
    for (const [place, name] of params.entries()) if (TIME.test(name)) placed[place] ??= tree.unread(at);
  return Array.from(placed, (value) => (value as Node | undefined) ?? tree.name(at, 'undefined'));
}
