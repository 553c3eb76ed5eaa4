/** `--arg NAME=VALUE`: further arguments for the user's lock functions. */
import { Problem } from './shared.ts';
import type { Texts } from './texts.ts';

export const ARG = { type: 'string', value: 'NAME=VALUE', multiple: true } as const;

/**
 * Reads the values, which are JSON or text.
 *
 * @throws Problem for one without a name or a value
 */
export function readArgs(pairs: readonly string[] | undefined, texts: Texts): Record<string, unknown> {
  return Object.fromEntries(
    (pairs ?? []).map((pair) => {
      const [name = '', ...rest] = pair.split('=');
      if (name === '' || rest.length === 0) throw new Problem(texts.wrongArg(pair));
      return [name, valueOf(rest.join('='))];
    }),
  );
}

function valueOf(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return text;
  }
}
