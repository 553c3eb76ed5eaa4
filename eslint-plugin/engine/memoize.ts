/** Every run asks the same of the same few names. */

const MAX_NAMES = 5_000;

/** @param work a pure function of a name */
export function memoizeByName<Result extends object | string | boolean>(
  work: (name: string) => Result,
): (name: string) => Result {
  const known = new Map<string, Result>();
  return (name) => {
    let result = known.get(name);
    if (result !== undefined) return result;
    if (known.size >= MAX_NAMES) known.clear();
    // A part of a text would keep the whole file in memory.
    const copy = name.split('').join('');
    known.set(copy, (result = work(copy)));
    return result;
  };
}
