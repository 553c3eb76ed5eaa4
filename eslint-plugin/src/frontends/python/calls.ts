/** Lowers Python calls: Redis commands first, then modelled functions, then ordinary calls. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, field, fieldText, type Syntax } from '../syntax.ts';
import { asTarget } from '../tree.ts';
import { lowerCommand } from './commands.ts';
import { lowerExpression } from './expressions.ts';
import { argumentValue, calleeOf, effectiveArguments, isClient, lastName, type PythonFile } from './file.ts';
import { lowerKnownCall, PURE_CALL } from './known-functions.ts';
import { lowerLibraryCall, toMilliseconds } from './locks.ts';
import type { Signature } from './outline.ts';
import { isRelevant } from './unrelated.ts';

export function lowerCall(node: Syntax, file: PythonFile): Node {
  const { tree, outline, owner } = file;
  const called = calleeOf(node);
  const name = field(called, 'attribute')?.text ?? lastName(called.text);
  const isOwn = called.type === 'identifier' && outline.params.has(name);
  const known =
    lowerLibraryCall(node, file) ?? lowerCommand(node, file) ?? (isOwn ? null : lowerKnownCall(node, file));
  if (known) return known;
  const isFactory = called.type === 'attribute' && name === '__init__';
  const passed = effectiveArguments(node).slice(isFactory && argumentsOf(node)[0]?.text === 'self' ? 1 : 0);
  const params = isFactory ? outline.params.get(owner?.superclass ?? '') : findParameters(called, name, file);
  const args = (): Node[] => lowerArguments(params ?? [], passed, node, file);
  if (called.text === 'super')
    return owner?.superclass ? tree.make(node, 'Super') : tree.name(node, 'super class');
  // `super().__init__(key)`, `Lock.__init__(self, key)`
  if (isFactory)
    return owner?.superclass ? tree.call(node, tree.make(node, 'Super'), args()) : tree.literal(node, null);
  const callee = asTarget(lowerExpression(called, file));
  if (
    outline.classes.has(name) ||
    (called.type === 'identifier' && /^[A-Z]\w*[a-z]/.test(name)) ||
    /^redis\.(?:\w+\.)*[A-Z]\w+$/.test(called.text)
  )
    return tree.construct(node, callee, args());
  const isExternal =
    called.type === 'attribute' &&
    !outline.params.has(name) &&
    !isRelevant(`${called.text}(`) &&
    !isClient(field(called, 'object') ?? called, file);
  const made = tree.call(node, callee, isExternal ? lowerWithOptions(passed, node, file) : args());
  return PURE_CALL.test(called.text) ? made : tree.wait(node, made);
}

/** A wrapper often has the name of the method that it calls, with other parameters, so the receiver selects the signature. */
function findParameters(called: Syntax, name: string, file: PythonFile): readonly string[] | undefined {
  const { outline, owner, typeOf, modules } = file;
  const receiver = field(called, 'object')?.text;
  const candidates = outline.signatures.filter((each) => each.name === name);
  const ofClass = (type: string | undefined): Signature | undefined =>
    candidates.find((each) => each.owner === type);
  let signature: Signature | undefined;
  if (receiver === undefined) signature = ofClass('');
  else if (receiver === 'self' || receiver === 'cls') signature = ofClass(owner?.name);
  // The file's own function comes first.
  else if (modules.has(receiver)) signature = candidates.findLast((each) => each.owner === '');
  else {
    const others = candidates.filter((each) => each.owner !== '' && each.owner !== owner?.name);
    signature =
      ofClass(typeOf.get(receiver) ?? lastName(receiver)) ?? (others.length === 1 ? others[0] : undefined);
  }
  return signature?.params ?? outline.params.get(name);
}

/** Keyword arguments of a library call become a trailing object, as in JavaScript, with `timeout` in milliseconds. */
function lowerWithOptions(args: readonly Syntax[], at: Syntax, file: PythonFile): Node[] {
  const isOption = (arg: Syntax): boolean =>
    arg.type === 'keyword_argument' && !/^(?:target|func|fn|callback)\b|=\s*lambda\b/.test(arg.text);
  const options = args.filter(isOption).map((arg) => {
    const [name, value] = [fieldText(arg, 'name'), argumentValue(arg)];
    return [name, name === 'timeout' ? toMilliseconds(value, file) : lowerExpression(value, file)] as const;
  });
  const positional = lowerArguments(
    [],
    args.filter((arg) => !isOption(arg)),
    at,
    file,
  );
  return options.length > 0 ? [...positional, file.tree.object(at, options)] : positional;
}

const TIME = /^(?:[ep]x|(?:lock_)?timeout)$|ttl|expir|lease/;

/** Moves keyword arguments to their positions. Without a known signature they keep their order. */
function lowerArguments(
  params: readonly string[],
  args: readonly Syntax[],
  at: Syntax,
  file: PythonFile,
): Node[] {
  const { tree } = file;
  const placed: Node[] = [];
  for (const arg of args) {
    if (arg.type === 'dictionary_splat') continue;
    const name = arg.type === 'keyword_argument' ? fieldText(arg, 'name') : '';
    const place = params.indexOf(name);
    const value = lowerExpression(argumentValue(arg), file);
    if (place < 0 && name !== '' && params.length > 0) continue;
    placed[place < 0 ? placed.length : place] = value;
  }
  // `**options` may hold a TTL.
  if (args.some(({ type }) => type === 'dictionary_splat'))
    for (const [place, name] of params.entries()) if (TIME.test(name)) placed[place] ??= tree.unknown(at);
  return Array.from(placed, (value) => (value as Node | undefined) ?? tree.name(at, 'undefined'));
}
