/** What the other files of a Go package declare. Told by the first words of lines, since most of them are never read. */
import type { Neighbours } from '../neighbours.js';

export interface Package {
  /** By name, the file that declares it at its top. */
  readonly names: ReadonlyMap<string, string>;
  /** By type and then by name, the file with a method. */
  readonly methods: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** The functions that bring a command of go-redis, which is then asked for its answer, with its type: `BoolCmd`. */
  readonly commands: ReadonlyMap<string, string>;
}

const NAMED = /^(?:func|var|const|type)\s+(\w+)/gm;
const GROUP = /^(?:var|const|type)\s*\(\n([^]*?)^\)/gm;
const COMMAND = /^func.*?\b(\w+)\(.*\)\s*\*\w+\.(\w*Cmd)\s*\{$/gm;
const METHOD = /^func\s*\(\s*(?:\w+\s+)?\*?(\w+)[^)]*\)\s*(\w+)/gm;

export function packageOf(neighbours: Neighbours): Package {
  const names = new Map<string, string>();
  const methods = new Map<string, Map<string, string>>();
  for (const [file, text] of neighbours) {
    if (file.endsWith('_test.go')) continue;
    const groups = [...text.matchAll(GROUP)].flatMap(([, lines = '']) => [...lines.matchAll(/^\t(\w+)/gm)]);
    for (const [, name = ''] of [...text.matchAll(NAMED), ...groups]) names.set(name, file);
    for (const [, type = '', name = ''] of text.matchAll(METHOD))
      methods.set(type, (methods.get(type) ?? new Map<string, string>()).set(name, file));
  }
  const commands = [...neighbours.values()].flatMap((text) => [...text.matchAll(COMMAND)]);
  return { names, methods, commands: new Map(commands.map(([, name = '', type = '']) => [name, type])) };
}
