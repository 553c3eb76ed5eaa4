/** A command of the plugin, which speaks with the plugin's messages. */
import { commandDefiner, type Call as SharedCall, type Options } from './shared/command.ts';
import type { Texts } from './texts.ts';

export type Call<O extends Options = Options> = SharedCall<Texts, O>;
export type Output = Pick<Call, 'terminal' | 'texts'>;

export const defineCommand = commandDefiner<Texts>();
