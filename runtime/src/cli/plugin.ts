/** Loads the analyser, which ships in the ESLint plugin and runs without ESLint. */
import { join } from 'node:path';
import type * as ProjectModule from 'eslint-plugin-lockproof/project';
import { Problem } from './command.ts';
import { INSTALL_GUIDE, packageFolder } from './installation.ts';
import { findPackage } from './project.ts';
import type { Texts } from './texts/index.ts';

export const PLUGIN = 'eslint-plugin-lockproof';

export type Model = typeof ProjectModule;

export interface Trust {
  /** False with `--no-eslint-config`: then no code of the checked project may run. */
  readonly trustsProject: boolean;
}

/** Prefers a trusted project's plugin, so that `check` and ESLint agree. An install from git has the plugin in a sibling folder. */
export async function findModel(texts: Texts, { trustsProject }: Trust): Promise<string> {
  const installation = [join(packageFolder, '../eslint-plugin'), packageFolder];
  for (const folder of trustsProject ? [process.cwd(), ...installation] : installation) {
    const url = findPackage(`${PLUGIN}/project`, folder);
    // The plugin of an earlier release lacks parts of the model that this command needs.
    if (url !== null && 'isTracked' in ((await import(url)) as object)) return url;
  }
  throw new Problem(texts.missingPackage(PLUGIN, INSTALL_GUIDE));
}

export async function loadModel(texts: Texts, trust: Trust = { trustsProject: true }): Promise<Model> {
  // Node keeps the compiled analyser between runs, in its temporary folder.
  process.getBuiltinModule('node:module').enableCompileCache();
  return (await import(await findModel(texts, trust))) as Model;
}
