/** What may come with a fix: the runtime as a dependency, and a test that replays the race. */
import { existsSync, readFileSync } from 'node:fs';
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import { languageOfFile } from '../../protocol/languages.ts';
import {
  addRuntime,
  TOOL_TEXTS,
  findDeclaredRuntime,
  findRuntimeSpec,
  listManifests,
  manifestFor,
  planTest,
} from '../cli.ts';
import type { Language } from '../texts.ts';
import { editsBetween } from './edits.ts';
import type { Sources } from './sources.ts';
import type { EditOffer } from './types.ts';

/**
 * `declared`: an installable source is known, from `devDependencies` or an enclosing workspace.
 * `development`: a source is known, but the package is published, so only its tests may import the runtime.
 * @returns null outside a valid JavaScript package
 */
export function runtimeStateOf(path: string): 'declared' | 'development' | 'missing' | 'production' | null {
  const manifest = languageOfFile(path)?.endsWith('script') ? manifestFor(path) : null;
  if (manifest === null) return null;
  const spec = findRuntimeSpec(manifest);
  if (spec === null) return findDeclaredRuntime(manifest) === null ? 'missing' : 'development';
  try {
    return addRuntime(readFileSync(manifest, 'utf8'), spec) === null ? 'production' : 'declared';
  } catch {
    return null;
  }
}

/** Edits the manifests of the given files; none unless every one of them can get the runtime. */
export function addRuntimeTo(paths: readonly string[], sources: Sources): TextDocumentEdit[] {
  if (paths.some((path) => runtimeStateOf(path) !== 'declared')) return [];
  return listManifests(paths).map((manifest) => {
    const before = sources.textOf(manifest);
    return sources.toEdit(
      manifest,
      editsBetween(before, addRuntime(before, findRuntimeSpec(manifest) ?? '') ?? before),
    );
  });
}

/** Undefined if the test exists, or could not import `lockproof/testing`. */
export function planRaceTest(module: string, language: Language, sources: Sources): EditOffer['raceTest'] {
  if ((runtimeStateOf(module) ?? 'missing') === 'missing') return undefined;
  const { path, text } = planTest(module, TOOL_TEXTS[language]);
  return existsSync(path) ? undefined : { uri: sources.uriOf(path), text };
}
