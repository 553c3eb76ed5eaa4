/** Indexes the declarations of a Go package with regular expressions, because most of its files are never parsed. */
import { pure } from 'lockproof-engine/caches';
import { MAX_CACHED_TEXTS, type Neighbours } from '../files.ts';

export interface Package {
  /** The declaring file of each top-level name. */
  readonly names: ReadonlyMap<string, string>;
  /** The declaring file of each method, by receiver type. */
  readonly methods: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** Functions that return a go-redis command object, with its type, such as `BoolCmd`. */
  readonly commands: ReadonlyMap<string, string>;
}

const NAMED = /^(?:func|var|const|type)\s+(\w+)/gm;
const GROUP = /^(?:var|const|type)\s*\(\r?\n([^]*?)^\)/gm;
const COMMAND = /^func.*?\b(\w+)\(.*\)\s*\*\w+\.(\w*Cmd)\s*\{$/gm;
const METHOD = /^func\s*\(\s*(?:\w+\s+)?\*?(\w+)[^)]*\)\s*(\w+)/gm;

const scanDeclarations = pure((text) => {
  const groups = [...text.matchAll(GROUP)].flatMap(([, lines = '']) => [...lines.matchAll(/^\t(\w+)/gm)]);
  return {
    names: [...text.matchAll(NAMED), ...groups],
    methods: [...text.matchAll(METHOD)],
    commands: [...text.matchAll(COMMAND)],
  };
}, MAX_CACHED_TEXTS);

export function packageOf(neighbours: Neighbours): Package {
  const names = new Map<string, string>();
  const methods = new Map<string, Map<string, string>>();
  const commands = new Map<string, string>();
  for (const [file, text] of neighbours) {
    if (file.endsWith('_test.go')) continue;
    const declared = scanDeclarations(text);
    for (const [, name = ''] of declared.names) names.set(name, file);
    for (const [, type = '', name = ''] of declared.methods)
      methods.set(type, (methods.get(type) ?? new Map<string, string>()).set(name, file));
    for (const [, name = '', type = ''] of declared.commands) commands.set(name, type);
  }
  return { names, methods, commands };
}
