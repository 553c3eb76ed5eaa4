/** Tells the names that are too common to search the project for. */
import { stored } from '../workspace/stored.ts';
import type { Sources } from './sources.ts';

const MAX_FILES_OF_RARE_NAME = 100;

/** True for a name that has namesakes or callers all over the project. */
export const isEverydayName = stored(
  'everyday name',
  (project: Sources, name: string) => project.codeContaining(name).length > MAX_FILES_OF_RARE_NAME,
);
