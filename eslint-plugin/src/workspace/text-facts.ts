/**
 * Facts that follow from a file's text alone. A result that has read only such a fact survives an edit that leaves the fact as it
 * was. Facts are registered by id, so that another process can evaluate the ones that a stored result has read.
 */
export interface TextFact<Value> {
  readonly id: string;
  /** Returns plain data. */
  readonly test: (text: string, path: string) => Value;
  /** If true, the file is not read for the test. */
  readonly ignoresText?: boolean;
}

type Test = TextFact<unknown>['test'];

const facts = new Map<string, TextFact<unknown>>();
const families = new Map<string, (...values: string[]) => TextFact<unknown>>();

/** JSON escapes it. */
const SEPARATOR = '\u0001';

/** Call it at the top level of a module. */
export function defineFact<Given extends Test>(
  id: string,
  test: Given,
): { readonly id: string; readonly test: Given } {
  const fact = { id, test };
  facts.set(id, fact);
  return fact;
}

/** Defines one fact for each list of values, such as the name that a filter looks for. Call it at the top level of a module. */
export function defineFacts<Values extends string[], Given extends Test>(
  name: string,
  createTest: (...values: Values) => Given,
): (...values: Values) => { readonly id: string; readonly test: Given } {
  const factOf = (...values: Values): { readonly id: string; readonly test: Given } => {
    const id = name + SEPARATOR + JSON.stringify(values);
    return (facts.get(id) as ReturnType<typeof factOf> | undefined) ?? defineFact(id, createTest(...values));
  };
  families.set(name, (...values) => factOf(...(values as Values)));
  return factOf;
}

const matches = defineFacts('matches', (source: string, flags: string) => {
  const pattern = new RegExp(source, flags);
  return (text: string) => pattern.test(text);
});

/** The fact that a file matches a pattern, which must have no state. */
export const matching = ({ source, flags }: RegExp): ReturnType<typeof matches> => matches(source, flags);

/** A filter on the path alone. Unlike a list of all files, its search is not changed by every new file. */
export const definePathFilter = (
  id: string,
  test: (path: string) => boolean,
): { readonly id: string; readonly test: (text: string) => boolean } =>
  Object.assign(
    defineFact(id, (_: string, path?: string) => test(path ?? '')),
    { ignoresText: true },
  );

export function findFact(id: string): TextFact<unknown> | undefined {
  const known = facts.get(id);
  if (known) return known;
  const [name = '', values] = id.split(SEPARATOR);
  return values === undefined ? undefined : families.get(name)?.(...(JSON.parse(values) as string[]));
}
