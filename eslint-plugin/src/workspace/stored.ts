/**
 * The cache whose results last between runs. A stored function is computed from its arguments alone, and its caller depends on the
 * answer, not on what was read to find it. After an edit it is answered again first, and an equal answer repeats nothing else.
 */

/** The project that a stored function asks, and that keeps its answers: a `Model`, or the `Sources` of one repository. */
interface Storage {
  readonly answer: (id: string, values: readonly string[]) => unknown;
}

type Compute = (project: Storage, ...values: string[]) => unknown;

const functions = new Map<string, Compute>();

/**
 * Call it at the top level of a module, so that another process finds the function by its id, which no other may have.
 * @param compute returns plain data. With a `Model`, its first string is a file, and the data may have the positions that
 *   `project/cache/edits/move.ts` can shift. With `Sources`, it has no positions, and is the same for every file of a repository.
 */
export function stored<Project extends Storage, Values extends string[], Answer>(
  id: string,
  compute: (project: Project, ...values: Values) => Answer,
): (project: Project, ...values: Values) => Answer {
  if (functions.has(id)) throw new Error(`Two stored functions are named ${id}`);
  functions.set(id, compute as unknown as Compute);
  return (project, ...values) => project.answer(id, values) as Answer;
}

export function computeStored(project: Storage, id: string, values: readonly string[]): unknown {
  const compute = functions.get(id);
  if (!compute) throw new Error(`No stored function is named ${id}`);
  return compute(project, ...values);
}
