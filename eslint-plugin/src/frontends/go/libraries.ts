/** Maps redsync and redislock calls to the engine's lock library table. */
import { canonicalName, defaultPackageName, type ImportSpec } from './aliases.ts';
import type { Node } from '../../support/types.ts';
import { asTarget } from '../tree.ts';
import { methodOf } from './commands.ts';
import { signalArgument } from './contexts.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { type GoFile } from './file.ts';
import { argumentsOf, field, type Syntax } from '../syntax.ts';

/** Captures the package name. */
const LIBRARY = /^github\.com\/(?:go-redsync\/(redsync)|bsm\/(redislock))(?:\/v\d+)?$/;

export const libraryIn = (imports: readonly ImportSpec[]): string | null =>
  imports.flatMap(({ path }) => LIBRARY.exec(path)?.slice(1) ?? []).find(Boolean) ?? null;

/** A file may get redsync's mutex from another package. No other mutex has both `NewMutex(name)` and `LockContext`. */
export function addImpliedLibrary(root: Syntax, imports: readonly ImportSpec[]): readonly ImportSpec[] {
  const isImplied =
    !libraryIn(imports) && /\.NewMutex\([^)]/.test(root.text) && /\.(?:Try)?LockContext\(/.test(root.text);
  const [first] = imports;
  return isImplied && first
    ? [...imports, { at: first.at, path: 'github.com/go-redsync/redsync', name: 'redsync' }]
    : imports;
}

const localName = ({ imports, library }: GoFile): string =>
  imports.find(({ path }) => defaultPackageName(path) === library)?.name ?? '';

const REDSYNC_EXPIRY_MS = 8_000;

/** `rs.NewMutex(key, redsync.WithExpiry(ttl))`, wherever `rs` comes from; null for anything else. */
export function lowerNewMutex(node: Syntax, file: GoFile): Node | null {
  const { tree, library } = file;
  const method = library === 'redsync' ? methodOf(node, file) : null;
  const [key, ...options] = method?.args ?? [];
  if (method?.name !== 'NewMutex' || !key) return null;
  const expiryOption = options.find(
    (option) => canonicalName(field(option, 'function'), file.imports) === 'redsync.WithExpiry',
  );
  const [ttl] = expiryOption ? argumentsOf(expiryOption) : [];
  // The package that makes the mutex for this file may give it any expiry.
  const isMadeHere = file.imports.some(({ at }) => at.text.includes('redsync'));
  const usual = isMadeHere ? tree.literal(node, REDSYNC_EXPIRY_MS) : tree.name(node, 'expiry of the mutex');
  const expiry = ttl ? lowerExpression(ttl, file) : usual;
  return tree.construct(node, tree.member(node, tree.name(node, localName(file)), 'Mutex'), [
    lowerExpression(key, file),
    tree.object(node, [['expiry', expiry]]),
  ]);
}

/** Engine operations by library and method, without a `Context` suffix. */
const OPERATIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  redsync: { Lock: 'lock', TryLock: 'lock', Unlock: 'unlock', Extend: 'extend' },
  redislock: { Release: 'release', Refresh: 'extend' },
};

/** Lowers a library acquire, release or renewal; null for other calls. */
export function lowerLibraryCall(node: Syntax, file: GoFile): Node | null {
  const { tree, library } = file;
  const method = library === null ? null : methodOf(node, file);
  if (!library || !method) return null;
  const { name, on, args } = method;
  const send = (of: Node, operation: string, given: readonly Syntax[]): Node =>
    tree.send(node, of, operation, [
      ...lowerAll(given, file),
      ...(/^(?:unlock|release)$/.test(operation) ? signalArgument(node, file) : []),
    ]);
  if (library === 'redislock' && name === 'Obtain') {
    // The package-level function takes the client first; the method does not.
    const [key, ttl] = on.text === localName(file) ? args.slice(1) : args;
    return key && ttl ? send(tree.name(node, localName(file)), 'lock', [key, ttl]) : null;
  }
  const operation = OPERATIONS[library]?.[name.replace(/Context$/, '')];
  const isWithinProcess = file.typeOf.get(on.text.split('.').at(-1) ?? '')?.startsWith('sync.');
  return operation && !isWithinProcess ? send(asTarget(lowerExpression(on, file)), operation, args) : null;
}
