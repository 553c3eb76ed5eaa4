/** Names of the runtime in the repaired file, and whether it can be had there. */
import { hasOwnShape } from '../syntax/annotations.js';
import { clientOf, type Client } from '../syntax/clients.js';
import type { Library } from '../syntax/libraries.js';
import { canResolve } from '../project/index.js';
import type { Node, SourceCode } from '../types.js';
import { isRuntimeInProduction, RUNTIME } from './manifest.js';
import { ensureImport, type ImportEdit } from './import.js';

const SUPPORTED: ReadonlySet<Library> = new Set<Library>([
  'ioredis',
  'node-redis',
  'upstash',
  'glide',
  'bun',
]);

export interface RuntimeNames {
  local: Readonly<Record<string, string>>;
  edits: readonly ImportEdit[];
}

/** The names that a repair calls, and the import that brings them. */
export function runtimeNames(
  sourceCode: SourceCode,
  filename: string,
  names: string[],
  at: Node | readonly Node[],
  source = RUNTIME,
): RuntimeNames | null {
  return ensureImport(sourceCode, { source, names: names.toSorted(), at, filename });
}

const found = new WeakMap<SourceCode, boolean>();

/** Can the file resolve the runtime? Asked once for each text. */
export function runtimeFound(sourceCode: SourceCode, filename: string): boolean {
  let answer = found.get(sourceCode);
  if (answer === undefined) {
    answer = canResolve(filename, RUNTIME) && isRuntimeInProduction(filename);
    found.set(sourceCode, answer);
  }
  return answer;
}

/** Can this client be handed to the runtime, and was its origin seen? */
export function clientSupport(
  sourceCode: SourceCode,
  receiver: Node,
  library: Client = null,
): 'seen' | 'likely' | 'no' {
  if (hasOwnShape(sourceCode, receiver)) return 'no';
  const client = clientOf(sourceCode, receiver) ?? library;
  if (client === null) return 'likely';
  return client && SUPPORTED.has(client) ? 'seen' : 'no';
}
