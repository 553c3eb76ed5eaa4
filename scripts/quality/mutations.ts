/** Breaks a lock that passes, in one way that is certainly a bug. A mutation that cannot be sure of that returns no mutant. */
import { AST_NODE_TYPES } from '@typescript-eslint/utils';
import { parse, type Lock } from 'eslint-plugin-lockproof/project';
import {
  ancestorsOf,
  childrenOf,
  contains,
  functionName,
  isFunction,
  type Node,
} from 'lockproof-engine/syntax';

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
  /** The analysis has run two overlapping requests, so one token for the process is not enough. */
  readonly canOverlap: boolean;
}

const descendantsOf = (node: Node): Node[] => [node, ...childrenOf(node).flatMap(descendantsOf)];
const sourceOf = ({ text }: Place, { range }: Node): string => text.slice(...range);
const functionOf = (node: Node): Node | undefined => ancestorsOf(node).find(isFunction);
const argumentsOf = ({ node }: Place): readonly Node[] =>
  node.type === AST_NODE_TYPES.CallExpression ? node.arguments : [];
const isSet = (call: Place): boolean => sourceOf(call, call.node).includes('.set(');

const replace = ({ path, text }: Place, [start, end]: readonly [number, number], by: string): Mutant => ({
  path,
  text: text.slice(0, start) + by + text.slice(end),
});

/** Null if the lock has several acquires or releases, because another one might make up for the mutated one. */
export function findCalls({ uses, basis }: Lock, textOf: (path: string) => string): Calls | null {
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
    canOverlap: basis.some(({ kind }) => kind === 'twoRequests'),
  };
}

/** Respells each variable of a name that a release passes on. */
const respell =
  (name: RegExp, ...spellings: ((old: string) => string)[]) =>
  ({ release }: Calls): Mutant[] =>
    release.flatMap((call) =>
      argumentsOf(call)
        .flatMap((argument) => (isFunction(argument) ? [] : descendantsOf(argument)))
        .filter((node) => node.type === AST_NODE_TYPES.Identifier && name.test(node.name))
        .filter(
          ({ parent }) =>
            parent?.type === AST_NODE_TYPES.CallExpression || parent?.type === AST_NODE_TYPES.ArrayExpression,
        )
        .flatMap((node) => spellings.map((spell) => replace(call, node.range, spell(sourceOf(call, node))))),
    );

/** Removes an option from the acquire's SET: a property, or a word together with the `operands` arguments that follow it. */
const drop =
  (option: RegExp, operands: number) =>
  ({ acquire: [command] }: Calls): Mutant[] => {
    if (!command || !isSet(command)) return [];
    const args = argumentsOf(command);
    const isOption = (node: Node): boolean => option.test(sourceOf(command, node).replaceAll(/['"]/g, ''));
    const [, , options] = args;
    if (options?.type === AST_NODE_TYPES.ObjectExpression) {
      const kept = options.properties.filter(
        (each) => each.type !== AST_NODE_TYPES.Property || !isOption(each.key),
      );
      const text = `{ ${kept.map((each) => sourceOf(command, each)).join(', ')} }`;
      return kept.length < options.properties.length ? [replace(command, options.range, text)] : [];
    }
    const at = args.findIndex(
      (node, index) => index > 1 && node.type === AST_NODE_TYPES.Literal && isOption(node),
    );
    const [before, last] = [args[at - 1], args[at + operands]];
    return before && last ? [replace(command, [before.range[1], last.range[1]], '')] : [];
  };

/** The `if` that leaves when the acquire was refused. It tests the call itself, or directly follows the variable of its result. */
function findGuard(taken: Place): Node | undefined {
  const statement = ancestorsOf(taken.node).find(
    ({ parent }) => parent?.type === AST_NODE_TYPES.BlockStatement,
  );
  if (statement?.type === AST_NODE_TYPES.IfStatement)
    return !statement.alternate && contains(statement.test, taken.node) ? statement : undefined;
  if (statement?.type !== AST_NODE_TYPES.VariableDeclaration) return undefined;
  const next = childrenOf(statement.parent).find(({ range }) => range[0] >= statement.range[1]);
  if (next?.type !== AST_NODE_TYPES.IfStatement || next.alternate) return undefined;
  const result = sourceOf(taken, statement.declarations[0].id);
  const isRefusal = [`!${result}`, `${result} !== 'OK'`].includes(
    sourceOf(taken, next.test).replaceAll('"', "'"),
  );
  return isRefusal && /\b(?:return|throw)\b/.test(sourceOf(taken, next.consequent)) ? next : undefined;
}

/** True in a helper that throws, or that schedules itself again. Its caller may have no refusal to test. */
function mayNeverRefuse(call: Place): boolean {
  const helper = functionOf(call.node);
  const text = sourceOf(call, helper ?? call.node);
  const name = helper && isFunction(helper) && functionName(helper);
  return /\bthrow\b/.test(text) || (!!name && text.includes(`setTimeout(${name},`));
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

const GENERATOR = /random|uuid|nanoid/i;

/** The expressions that make the token. Its variable has the same name in the SET and in the function that declares it. */
function listGenerators({ acquire }: Calls): Place[] {
  const [command] = acquire;
  const value = command && isSet(command) && argumentsOf(command)[1];
  if (!value || value.type !== AST_NODE_TYPES.Identifier) return [];
  return acquire.flatMap((call) =>
    descendantsOf(functionOf(call.node) ?? call.node).flatMap((node) =>
      node.type === AST_NODE_TYPES.VariableDeclarator &&
      node.parent.kind === 'const' &&
      sourceOf(call, node.id) === value.name &&
      node.init &&
      node.init.type !== AST_NODE_TYPES.LogicalExpression &&
      GENERATOR.test(sourceOf(call, node.init))
        ? { ...call, node: node.init }
        : [],
    ),
  );
}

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
  'releases with another token': respell(
    /^(?:lock)?(?:token|value)$/i,
    (old) => `\`old-\${${old}}\``,
    (old) => `JSON.stringify(\`\${${old}}\`)`,
    () => 'crypto.randomUUID()',
    () => "'nobody'",
  ),
  'releases another key': respell(/^(?:lock)?key$/i, (old) => `\`\${${old}}:old\``),
  'stores a constant token': (calls) =>
    listGenerators(calls).map((generator) => replace(generator, generator.node.range, "'locked'")),
  'makes one token for the process': (calls) =>
    (calls.canOverlap ? listGenerators(calls) : []).map((generator) => {
      const { path, text } = replace(generator, generator.node.range, 'PROCESS_TOKEN');
      return { path, text: `${text}\nconst PROCESS_TOKEN = crypto.randomUUID();\n` };
    }),
  'releases with a plain DEL': ({ release: [command] }) => {
    const release = command && readRelease(command);
    if (!command || !release) return [];
    const [client, key] = [release.client, release.key].map((node) => sourceOf(command, node));
    return [replace(command, command.node.range, `${client}.del(${key})`)];
  },
  'has no NX': drop(/^NX$/i, 0),
  'has no TTL': drop(/^[EP]X$/i, 1),
  'leaves before the release': (calls) =>
    listSections(calls).flatMap(({ taken, section: { range } }) =>
      EXITS.map((exit) => replace(taken, [range[0], range[0]], `${exit}\n`)),
    ),
  'ignores the refusal': (calls) =>
    listSections(calls).flatMap(({ taken }) => {
      const guard = findGuard(taken);
      if (!guard || calls.acquire.some((call) => call !== taken && mayNeverRefuse(call))) return [];
      return replace(
        taken,
        guard.range,
        contains(guard, taken.node) ? `await ${sourceOf(taken, taken.node)};` : '',
      );
    }),
  'hides the refusal': (calls) => {
    const [command, caller] = calls.acquire;
    const helper = command && caller && listSections(calls).length > 0 && functionOf(command.node);
    return (helper ? descendantsOf(helper) : []).flatMap((node) =>
      command && node.type === AST_NODE_TYPES.BinaryExpression && sourceOf(command, node).endsWith("=== 'OK'")
        ? replace(command, node.range, `(${sourceOf(command, node.left)}, true)`)
        : [],
    );
  },
  'compares no token': ({ release: [command] }) => {
    const comparison =
      command && /(?<=KEYS\[1\]\)) == ARGV\[1\](?= then\s+return redis\.call\(.del)/i.exec(command.text);
    return command && comparison && sourceOf(command, command.node).includes('.eval(')
      ? [replace(command, [comparison.index, comparison.index + comparison[0].length], '')]
      : [];
  },
};
