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

const facts = new Map<string, TextFact<unknown>>();

/** Call it at the top level of a module. */
export function defineFact<Test extends TextFact<unknown>['test']>(
  id: string,
  test: Test,
): { readonly id: string; readonly test: Test } {
  const fact = { id, test };
  facts.set(id, fact);
  return fact;
}

/** A filter on the path alone. Unlike a list of all files, its search is not changed by every new file. */
export const definePathFilter = (
  id: string,
  test: (path: string) => boolean,
): { readonly id: string; readonly test: (text: string) => boolean } =>
  Object.assign(
    defineFact(id, (_: string, path?: string) => test(path ?? '')),
    { ignoresText: true },
  );

export const findFact = (id: string): TextFact<unknown> | undefined => facts.get(id);

/** The input that stands for one fact of one file. */
export const inputOfFact = (path: string, id: string): string => `${path}\0${id}`;

/** The file that an input stands for, whole or by one of its facts; null for a search and the like. */
export const pathOfInput = (input: string): string | null => {
  if (input.startsWith('<')) return null;
  const end = input.indexOf('\0');
  return end < 0 ? input : input.slice(0, end);
};
