/** Entry point of the bundle for Go, Java and Python, which loads with the first such file that may contain a lock. */
import { loadGo } from '../../../../eslint-plugin/src/languages/go/index.ts';
import { loadJava } from '../../../../eslint-plugin/src/languages/java/index.ts';
import { loadPython } from '../../../../eslint-plugin/src/languages/python/index.ts';
import type { FrontendId } from 'eslint-plugin-lockproof/project';

const LOADERS = { go: loadGo, java: loadJava, python: loadPython };
const loaded: Partial<Record<FrontendId, Promise<object>>> = {};

export const loadFrontend = (language: FrontendId): Promise<object> =>
  (loaded[language] ??= LOADERS[language]());
