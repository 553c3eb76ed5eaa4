/**
 * Searches whose answers are stored by themselves. Code that narrows a wide search, or only counts its files, would depend on all that
 * it has ruled out. As a stored search it is answered again after a change, and an equal answer repeats nothing else.
 */
import type { Sources } from './sources.ts';

type Search = (project: Sources, ...values: string[]) => unknown;

const searches = new Map<string, Search>();

/**
 * Call it at the top level of a module, so that another process finds the search by its id.
 * @param search returns plain data without positions, which is the same for every file of a repository
 */
export function defineSearch<Values extends string[], Answer>(
  id: string,
  search: (project: Sources, ...values: Values) => Answer,
): (project: Sources, ...values: Values) => Answer {
  searches.set(id, search as Search);
  return (project, ...values) => project.answer(id, values) as Answer;
}

export function runSearch(project: Sources, id: string, values: readonly string[]): unknown {
  const search = searches.get(id);
  if (!search) throw new Error(`No search is named ${id}`);
  return search(project, ...values);
}

const MAX_FILES_OF_RARE_NAME = 100;

/** True for a name that has namesakes or callers all over the project. */
export const isEverydayName = defineSearch(
  'everyday name',
  (project, name: string) => project.codeContaining(name).length > MAX_FILES_OF_RARE_NAME,
);
