/**
 * A query is a stored result that can be computed from its arguments alone. Its caller depends on the answer, and not on what
 * was read to find that: after an edit the query is answered again first, and an equal answer repeats nothing else.
 */
import { untracked } from 'lockproof-engine/reads';
import type { Model } from '../interfaces.ts';

type Compute = (model: Model, ...values: string[]) => unknown;

const queries = new Map<string, Compute>();

/** No path, name or key has it. */
const SEPARATOR = '\u0002';

/**
 * Call it at the top level of a module, so that another process finds the query by its id.
 * @param compute returns plain data, with positions only in the forms that `edits/move.ts` knows. Its first argument is a file.
 */
export function defineQuery<Values extends [path: string, ...others: string[]], Answer>(
  id: string,
  compute: (model: Model, ...values: Values) => Answer,
): (model: Model, ...values: Values) => Answer {
  queries.set(id, compute as Compute);
  return (model, ...values) =>
    model.results.get('query', [id, ...values].join(SEPARATOR), () => compute(model, ...values));
}

/** A query whose answer is the same for every file of a repository. It is stored once, under the repository's first file. */
export function defineRepositoryQuery<Values extends string[], Answer>(
  name: string,
  compute: (model: Model, from: string, ...values: Values) => Answer,
): typeof compute {
  // The listing's id is part of the answer, because it changes if that file is deleted.
  const ask = defineQuery(name, (model, from: string, ...values: Values) => ({
    repository: model.workspace.list(from).id,
    answer: compute(model, from, ...values),
  }));
  return (model, from, ...values) => {
    const { id, sources } = model.workspace.list(from);
    const [first = from] = sources;
    return ask(model, untracked(() => model.workspace.list(first).id) === id ? first : from, ...values)
      .answer;
  };
}

/** The key of a result that can be moved. */
export const keyOf = (kind: string, path: string): string => kind + SEPARATOR + path;

/** The file that such a result is about. */
export const pathOfKey = (key: string): string => key.split(SEPARATOR, 2)[1] ?? '';

export function evaluateQuery(model: Model, key: string): unknown {
  const [id = '', ...values] = key.split(SEPARATOR);
  const compute = queries.get(id);
  if (!compute) throw new Error(`No query is named ${id}`);
  return compute(model, ...values);
}
