/** Package manifests, read again only when they have changed. */
import { attemptOr } from './errors.ts';
import { changedAt, diskObserver, readText } from './files.ts';

export interface JsonFile {
  path: string;
  json: Readonly<Record<string, unknown>>;
}

interface Entry {
  file: JsonFile | null;
  /** Null while the file is missing. */
  changedAt: number | null;
  checkedAt: number;
}

/** How long a long-lived ESLint process trusts what it read from the disk. */
export const REVALIDATE_MS = 2_000;

/** No hand-written manifest is longer, and parsing a longer one may exhaust the heap. */
const MAX_CHARS = 1_000_000;

const entries = new Map<string, Entry>();

/** Null if the file is missing or does not hold a JSON object. */
export function jsonAt(path: string): JsonFile | null {
  diskObserver.current?.('manifest', path);
  const now = performance.now();
  const cached = entries.get(path);
  if (cached && now - cached.checkedAt < REVALIDATE_MS) return cached.file;
  const changed = changedAt(path);
  const file = cached?.changedAt === changed ? cached.file : changed === null ? null : readJsonFile(path);
  entries.set(path, { file, changedAt: changed, checkedAt: now });
  return file;
}

export function forgetManifests(): void {
  entries.clear();
}

export const DEPENDENCY_FIELDS = [
  'dependencies',
  'devDependencies',
  'peerDependencies',
  'optionalDependencies',
];

function readJsonFile(path: string): JsonFile | null {
  const json = parseJsonObject(readText(path));
  if (!json) return null;
  const observed = DEPENDENCY_FIELDS.flatMap((field) => {
    const ranges = json[field];
    return isObject(ranges) ? [[field, observeNames(ranges, `${path}\0${field}`)] as const] : [];
  });
  const fields = { ...json, ...Object.fromEntries(observed) };
  // Only a fix asks for `engines`, and only those of its own package.
  Object.defineProperty(fields, 'engines', {
    enumerable: 'engines' in json,
    get() {
      diskObserver.current?.('field', `${path}\0engines`);
      return json.engines;
    },
  });
  return { path, json: fields };
}

/** Reports each package that is asked about, so that an upgrade of any other changes no result. */
function observeNames(ranges: object, field: string): object {
  const observe = (name?: string | symbol): void =>
    diskObserver.current?.('field', typeof name === 'string' ? `${field}\0${name}` : field);
  return new Proxy(ranges, {
    get(target, name): unknown {
      if (typeof name === 'string') observe(name);
      return Reflect.get(target, name);
    },
    has(target, name) {
      observe(name);
      return Reflect.has(target, name);
    },
    getOwnPropertyDescriptor(target, name) {
      observe(name);
      return Reflect.getOwnPropertyDescriptor(target, name);
    },
    ownKeys(target) {
      observe();
      return Reflect.ownKeys(target);
    },
  });
}

export function parseJsonObject(text: string | null): JsonFile['json'] | null {
  if (text === null || text.length > MAX_CHARS) return null;
  const json = attemptOr(null, () => parseJsonc(text));
  return isObject(json) ? json : null;
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Accepts comments and trailing commas. They are blanked, so that positions in a syntax error stay right. */
export function parseJsonc(text: string): unknown {
  const blank = (match: string): string => (match.startsWith('"') ? match : match.replaceAll(/./g, ' '));
  return JSON.parse(
    text
      .replaceAll(/"(?:\\.|[^"\\])*"|\/\/.*|\/\*[\s\S]*?\*\//g, blank)
      .replaceAll(/"(?:\\.|[^"\\])*"|,(?=\s*[}\]])/g, blank),
  );
}
