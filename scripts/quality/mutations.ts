/**
 * The faults that the blind edits of differential/ cannot make, because they need code which a right program does not contain.
 * Each is certainly a bug. A mutation that cannot be sure of that returns no mutant.
 */
import { AST_NODE_TYPES } from '@typescript-eslint/utils';
import { parse, type Lock } from 'eslint-plugin-lockproof/project';
import { ancestorsOf, childrenOf, contains, isFunction, type Node } from 'lockproof-engine/syntax';

interface Mutant {
  readonly path: string;
  readonly text: string;
}

/** A node with the file that it stands in. */
interface Place {
  readonly node: Node;
  readonly path: string;
  readonly text: string;
}

/** The calls of a lock's only acquire and only release, each from the command outwards. */
interface Calls {
  readonly acquire: readonly Place[];
  readonly release: readonly Place[];
}

const descendantsOf = (node: Node): Node[] => [node, ...childrenOf(node).flatMap(descendantsOf)];
const sourceOf = ({ text }: Place, { range }: Node): string => text.slice(...range);
const functionOf = (node: Node): Node | undefined => ancestorsOf(node).find(isFunction);
const argumentsOf = ({ node }: Place): readonly Node[] =>
  node.type === AST_NODE_TYPES.CallExpression ? node.arguments : [];

const replace = ({ path, text }: Place, [start, end]: readonly [number, number], by: string): Mutant => ({
  path,
  text: text.slice(0, start) + by + text.slice(end),
});

/** Null if the lock has several acquires or releases, because another one might make up for the mutated one. */
export function findCalls({ uses }: Lock, textOf: (path: string) => string): Calls | null {
  const programs = new Map<string, Node>();
  const [acquire, release] = ['acquire', 'release'].map((wanted) => {
    const stacks = uses.filter(({ role }) => role === wanted).map(({ callStack }) => callStack);
    const [longest = []] = stacks.toSorted((a, b) => b.length - a.length);
    const isOnLongest = (call: (typeof longest)[number]): boolean =>
      longest.some(({ path, range }) => path === call.path && range.join() === call.range.join());
    return (stacks.flat().every(isOnLongest) ? longest : []).flatMap(({ path, range }) => {
      const text = textOf(path);
      const program = programs.get(path) ?? parse(path, text);
      programs.set(path, program);
      const node = descendantsOf(program).find(
        (each) => each.type === AST_NODE_TYPES.CallExpression && each.range.join() === range.join(),
      );
      return node ? { node, path, text } : [];
    });
  });
  if (!acquire?.length || !release?.length) return null;
  const isOwn = (others: readonly Place[]) => (call: Place) => others.every(({ node }) => node !== call.node);
  return {
    acquire: acquire.filter(isOwn(release)),
    release: release.filter(isOwn(acquire)),
  };
}

/** The `try` statements that follow the acquire in its block and release in their `finally`. */
const listSections = ({ acquire, release }: Calls): { taken: Place; section: Node }[] =>
  acquire.flatMap((taken) =>
    release
      .flatMap(({ node }) => ancestorsOf(node).map((section) => ({ node, section })))
      .filter(
        ({ node, section }) =>
          section.type === AST_NODE_TYPES.TryStatement &&
          !!section.finalizer &&
          contains(section.finalizer, node) &&
          /\bawait\b/.test(sourceOf(taken, section.block)) &&
          section.parent.type === AST_NODE_TYPES.BlockStatement &&
          functionOf(section) === functionOf(taken.node) &&
          section.range[0] > taken.node.range[1],
      )
      .map(({ section }) => ({ taken, section })),
  );

/** Reads the client and the key of `releaseLease(client, key, token)`, or of an `eval` with one key in any client's spelling. */
function readRelease(command: Place): { client: Node; key: Node } | null {
  const callee = command.node.type === AST_NODE_TYPES.CallExpression ? command.node.callee : null;
  const [first, second, third] = argumentsOf(command);
  if (!callee || !first || !second) return null;
  if (sourceOf(command, callee) === 'releaseLease') return third ? { client: first, key: second } : null;
  if (callee.type !== AST_NODE_TYPES.MemberExpression || sourceOf(command, callee.property) !== 'eval')
    return null;
  const list = descendantsOf(second).find((node) => node.type === AST_NODE_TYPES.ArrayExpression);
  const [key, ...others] = sourceOf(command, second) === '1' ? [third] : (list?.elements ?? []);
  return key && others.length === 0 ? { client: callee.object, key } : null;
}

const EXITS = [
  'if (globalThis.isDraining) return;',
  "if (globalThis.isDraining && (await globalThis.mayStop())) throw new Error('draining');",
  "switch (globalThis.mode) { case 'normal': break; case 'slow': break; case 'off': return; }",
  'for (const job of globalThis.queued) { if (job.isOld) { if (!job.isUrgent) return; } }',
];

export const MUTATIONS: Readonly<Record<string, (calls: Calls) => Mutant[]>> = {
  'releases with a plain DEL': ({ release: [command] }) => {
    const release = command && readRelease(command);
    if (!command || !release) return [];
    const [client, key] = [release.client, release.key].map((node) => sourceOf(command, node));
    return [replace(command, command.node.range, `${client}.del(${key})`)];
  },
  'leaves before the release': (calls) =>
    listSections(calls).flatMap(({ taken, section: { range } }) =>
      EXITS.map((exit) => replace(taken, [range[0], range[0]], `${exit}\n`)),
    ),
};
