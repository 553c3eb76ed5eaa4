/** Imports names from a package, through an existing import or require where there is one. */
import type { Node, SourceCode } from '../../../support/types.ts';
import type { Edit } from '../../result.ts';
import { listBindings, type Binding } from './bindings.ts';
import { newDeclaration } from './declaration.ts';
import { appendNames, specifiers } from './list.ts';
import { freeName, isVisible } from './names.ts';
import { syntaxOf } from './syntax.ts';

export interface ImportRequest {
  source: string;
  names: readonly string[];
  /** Those of the names that are used only as types. */
  types?: ReadonlySet<string>;
  /** The places where the names must resolve to the import. */
  at: Node | readonly Node[];
  filename: string;
}

export interface ImportedNames {
  /** What to write for each name: itself, an alias, or a member of the whole module. */
  local: Readonly<Record<string, string>>;
  /** In source order; empty if every name is already imported. */
  edits: readonly Edit[];
}

/** Null where neither the file nor its package tells an ES module from CommonJS. */
export function ensureImport(sourceCode: SourceCode, request: ImportRequest): ImportedNames | null {
  const { source, names, types, filename } = request;
  const places = [request.at].flat() as readonly Node[];
  const syntax = syntaxOf(sourceCode, filename);
  if (!syntax) return null;
  const bindings = listBindings(sourceCode, source, places);
  const list = bindings.find((one) => one.list)?.list;

  const local = Object.fromEntries(
    names.map((name) => [name, knownAs(sourceCode, bindings, name, places, types) ?? '']),
  );
  const missing = names.filter((name) => !local[name]);
  if (missing.length === 0) return { local, edits: [] };

  if (!list && syntax === 'import =') {
    const whole = freeName(sourceCode, places, identifierFor(source));
    for (const name of missing) local[name] = `${whole}.${name}`;
    return { local, edits: [newDeclaration(sourceCode, { syntax, source, bound: whole }, places)] };
  }
  const added = missing.map((name) => ({
    name,
    local: freeName(sourceCode, places, name),
    isType: !!types?.has(name),
  }));
  for (const item of added) local[item.name] = item.local;
  if (list) return { local, edits: appendNames(sourceCode, list, added) };
  const bound = `{ ${specifiers(added, syntax === 'import' ? ' as ' : ': ').join(', ')} }`;
  return { local, edits: [newDeclaration(sourceCode, { syntax, source, bound }, places)] };
}

/** The expression for a package's export at a place; null if the file does not import it. */
export const nameAt = (sourceCode: SourceCode, source: string, name: string, at: Node): string | null =>
  knownAs(sourceCode, listBindings(sourceCode, source, [at]), name, [at]);

/** Prefers the export's own binding to a member of the whole module. */
function knownAs(
  sourceCode: SourceCode,
  bindings: readonly Binding[],
  name: string,
  places: readonly Node[],
  types?: ReadonlySet<string>,
): string | null {
  const usable = bindings.filter(({ isType }) => !isType || types?.has(name));
  const visible = usable.filter(({ local }) => isVisible(sourceCode, places, local));
  const own = visible.find(({ imported }) => imported === name);
  if (own) return own.local;
  const whole = visible.find(({ imported }) => imported === null);
  return whole ? `${whole.local}.${name}` : null;
}

/** `@scope/some-name` -> `name` */
const identifierFor = (source: string): string => /[A-Za-z_$][\w$]*$/.exec(source)?.[0] ?? 'imported';
