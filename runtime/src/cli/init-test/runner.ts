/** Detects the test runner of a project from its package.json. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseManifest, Problem, type Manifest } from '../shared.ts';
import type { Texts } from '../texts.ts';

type Runner = 'vitest' | 'jest' | 'node:test';

export interface Project {
  /** Where its package.json is. */
  readonly folder: string;
  readonly runner: Runner;
  /** True if its `.js` files are ES modules. */
  readonly esm: boolean;
}

/** Reads the nearest package.json; a runner may also be installed further up, in a workspace's root. */
export function readProject(from: string, texts: Texts): Project {
  const manifests = manifestsAbove(from, texts);
  const uses = (name: string): boolean =>
    manifests.some(
      ({ manifest: { dependencies = {}, devDependencies = {}, scripts = {} } }) =>
        name in dependencies || name in devDependencies || RegExp(`\\b${name}\\b`).test(scripts.test ?? ''),
    );
  const [nearest] = manifests;
  return {
    folder: nearest?.folder ?? from,
    runner: uses('vitest') ? 'vitest' : uses('jest') ? 'jest' : 'node:test',
    esm: nearest?.manifest.type === 'module',
  };
}

function manifestsAbove(folder: string, texts: Texts): { folder: string; manifest: Manifest }[] {
  const above = folder === dirname(folder) ? [] : manifestsAbove(dirname(folder), texts);
  const file = join(folder, 'package.json');
  if (!existsSync(file)) return above;
  try {
    return [{ folder, manifest: parseManifest(readFileSync(file, 'utf8')) }, ...above];
  } catch (error) {
    throw new Problem(texts['init-test'].invalidManifest(file, String(error)));
  }
}
