/** JSON files of a project, read again only when they have changed. */
import { changedAt, readText } from './files.js';

export interface JsonFile {
  path: string;
  json: Readonly<Record<string, unknown>>;
}

interface Kept {
  file: JsonFile | null;
  /** Of the file, when it was read; null while there is none. */
  changed: number | null;
  /** When the file was looked at last. */
  seen: number;
}

/** What was seen in this time still holds: one file asks many times, and an editor's session must see every install. */
const LIFETIME_MS = 2_000;

/** Characters; no manifest and no configuration that a person writes is longer, and a longer one may take all memory. */
const LONGEST = 1_000_000;

const files = new Map<string, Kept>();

/** Null where there is none, and for one that holds no object. Comments are passed over, as TypeScript does. */
export function jsonAt(path: string): JsonFile | null {
  const now = performance.now();
  const kept = files.get(path);
  if (kept && now - kept.seen < LIFETIME_MS) return kept.file;
  const changed = changedAt(path);
  const file = kept?.changed === changed ? kept.file : parse(path);
  files.set(path, { file, changed, seen: now });
  return file;
}

function parse(path: string): JsonFile | null {
  const text = readText(path);
  if (text === null || text.length > LONGEST) return null;
  const json = parsed(text.replace(/^\uFEFF/, '')) ?? parsed(withoutComments(text));
  return typeof json === 'object' && json !== null ? { path, json: json as JsonFile['json'] } : null;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** Comments and commas behind the last item go; texts stay. */
const withoutComments = (text: string): string =>
  text
    .replaceAll(/("(?:\\.|[^"\\])*")|\/\/.*|\/\*[\s\S]*?\*\//g, '$1')
    .replaceAll(/("(?:\\.|[^"\\])*")|,(?=\s*[}\]])/g, '$1');
