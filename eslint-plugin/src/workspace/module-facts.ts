/**
 * Reads the imports and exports of a JavaScript or TypeScript module from its text, without building a tree. Every list
 * may have too many entries, such as an import inside a comment. They only choose the files that are parsed.
 */
import { detach } from './words.ts';

const capturesOf = (pattern: RegExp, text: string): string[] =>
  Array.from(text.matchAll(pattern), ([, capture = '']) => capture);

const namesIn = (list: string): string[] => list.match(/[\w$]+/g) ?? [];

/** Every file is searched, and a leading `\b` would keep the engine from skipping ahead to the keywords. */
const SPECIFIER = /(?:from|import|require)\s*(?:\(\s*)?['"]([^'"\s]+)['"]/g;

/** Static, dynamic and type imports, re-exports and `require` calls. */
export const listSpecifiers = (text: string): string[] =>
  [...new Set(capturesOf(SPECIFIER, text))].map(detach);

const STAR = /\bexport\s*(?:type\s*)?\*\s*from\s*['"]([^'"\s]+)['"]/g;
const RE_EXPORT =
  /(?:\bexport\s*(?:type\s*)?(?:\*(?:\s*as\s+[\w$]+)?|\{[^}]*\})\s*from\s*|(?:exports\S*\s*=|\.\.\.|:|__exportStar\()\s*require\(\s*)['"]([^'"\s]+)['"]/g;
/** `export { a, b }` and `module.exports = { a, b }`, whose names may be imported ones. */
const LOCAL_LIST = /\bexport(?:s\s*=| default| type)?\s*\{([\w\s$,:]*)\}(?!\s*from)/g;
const BINDING_IMPORT =
  /\b(?:import|const|let|var)\s([\w\s$*{},:]{1,2000}?)(?:from\s*|=\s*(?:require|await import)\(\s*)['"]([^'"\s]+)['"]/g;
/** What follows `export`: a list or pattern, or the keywords and the name of a declaration. */
const EXPORTED = /\bexport\b(?=((?:\s*(?:type|const|let|var))?\s*[{[][^}\]]*|[\w\s$*]{1,200}))/g;
/** The second variable of `export const a = 1, b = 2`. */
const FURTHER_VARIABLE = /,\s*([\w$]+)\s*=[^=>]/g;

/** The names that a module declares or lists as exports; null for CommonJS, which may export any. */
export function listExportedNames(text: string): ReadonlySet<string> | null {
  if (/\bexports\s*[.=[]|\bexport\s*=/.test(text)) return null;
  const names = [...capturesOf(EXPORTED, text).flatMap(namesIn), ...capturesOf(FURTHER_VARIABLE, text)];
  return new Set(names.map(detach));
}

/** The specifiers of `export * from`. */
export const listStars = (text: string): string[] => capturesOf(STAR, text).map(detach);

/** The specifiers of all modules whose exports a module passes on, whole or in part. */
export function listReExports(text: string): string[] {
  const listed = new Set(capturesOf(LOCAL_LIST, text).flatMap(namesIn));
  const passedOn = (listed.size > 0 ? [...text.matchAll(BINDING_IMPORT)] : []).flatMap(
    ([, bindings = '', specifier = '']) =>
      namesIn(bindings).some((name) => listed.has(name)) ? specifier : [],
  );
  return [...capturesOf(RE_EXPORT, text), ...passedOn].map(detach);
}
