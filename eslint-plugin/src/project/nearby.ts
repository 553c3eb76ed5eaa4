/** The files of the same package that may have to do with locks, whether or not anybody imports them. */
import { mayContainLock } from '../prefilter.js';
import { isTestFile } from '../settings.js';
import { changedAt, foldersAbove, join, namesIn, readText } from './files.js';

export interface Nearby {
  /** As the asking file would import it. */
  readonly source: string;
  readonly text: string;
}

const MANIFESTS = ['package.json', 'go.mod', 'pom.xml', 'build.gradle', 'pyproject.toml', 'requirements.txt'];
const LANGUAGES = [/\.[cm]?[jt]sx?$/, /\.go$/, /\.java$/, /\.py$/];
const NO_SOURCES = /\.|^(?:node_modules|dist|build|out|coverage|vendor|target|venv|public)$/;

/** Files and folders that are opened for one question. */
const MOST_OPENED = 2_000;
/** An editor asks after each key that is pressed. */
const LIFETIME_MS = 10_000;

let last: { readonly from: string; readonly seen: number; readonly files: readonly Nearby[] } | null = null;

/** In the language of a file, the nearest first; none for a file that is in no package, or not on the disk. */
export function filesNear(from: string): readonly Nearby[] {
  const now = performance.now();
  if (last?.from !== from || now - last.seen > LIFETIME_MS)
    last = { from, seen: now, files: [...search(from)] };
  return last.files;
}

function* search(from: string): Generator<Nearby> {
  const above = foldersAbove(from);
  const top = above.findIndex((folder) => MANIFESTS.some((name) => changedAt(join(folder, name)) !== null));
  const language = LANGUAGES.find((ending) => ending.test(from));
  if (!language || changedAt(from) === null) return;
  const opened = new Set([from]);
  for (const [steps, folder] of above.slice(0, top + 1).entries()) {
    const waiting = [{ path: folder, source: `.${'/..'.repeat(steps)}` }];
    for (const { path, source } of waiting) {
      if (opened.has(path) || isTestFile(source, '')) continue;
      if (opened.add(path).size > MOST_OPENED) return;
      const text = language.test(path) ? readText(path) : null;
      if (text && mayContainLock(text)) yield { source, text };
      for (const name of text === null ? namesIn(path) : [])
        if (language.test(name) || !NO_SOURCES.test(name))
          waiting.push({ path: join(path, name), source: `${source}/${name}` });
    }
  }
}
