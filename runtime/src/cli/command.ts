/** A live tool, which speaks with the runtime's messages. */
import { commandDefiner, type Options, type SharedCall } from './shared.ts';
import type { Texts } from './texts.ts';

export type Call<O extends Options = Options> = SharedCall<Texts, O>;
export type Output = Pick<Call, 'terminal' | 'texts'>;

export const defineCommand = commandDefiner<Texts>();
