/** Models reading a Lua script from the project's own files. */
import { identifiersIn } from '../../interpreter/facts.ts';
import { fulfilled } from '../../interpreter/promises.ts';
import type { ExternalCall } from '../../interpreter/run.ts';
import { constant, leavesOf, type Value } from '../../interpreter/values.ts';
import { defineScan } from '../../scans.ts';
import { literalTextOf, someNode, type Node } from '../../syntax.ts';

const READERS = ['readFile', 'readFileSync'];

/** Returns undefined unless the call reads a `.lua` file that exists. */
export function readScriptFile({
  name,
  args: [path, ...options],
  scope,
  site,
}: ExternalCall): Value | undefined {
  if (!path || !READERS.includes(name) || options.some(({ kind }) => kind === 'function')) return undefined;
  const { activation } = scope;
  // The folder that the path starts from, such as `__dirname`, is unknown, and so are its other symbolic parts.
  const segments = leavesOf(path).flatMap((leaf) => (leaf.kind === 'constant' ? String(leaf.value) : []));
  const text = activation.module.files.scripts?.read(activation.module.path, ['.', ...segments].join('/'));
  if (!text) return undefined;
  return name === 'readFile' ? fulfilled(activation.idAt(site), constant(text)) : constant(text);
}

const namesScriptFile = defineScan('names script file', (program: Node) =>
  someNode(program, (node) => literalTextOf(node).endsWith('.lua')),
);

/** True for a module or function that reads a file, in a module that names a `.lua` file. */
export const mayReadScriptFile = (code: Node, program: Node): boolean =>
  READERS.some((name) => identifiersIn(code).has(name)) && namesScriptFile(program);
