import { analyzeScript, type ScriptEffect } from '../../../eslint-plugin/engine/lua/index.ts';

/** A script, and its analysis as `summary` writes it. */
export interface ScriptCase {
  name: string;
  lua: string;
  role: string;
  /** `COMMAND key guard`, in source order. */
  effects: readonly string[];
}

export function summary(lua: string): Omit<ScriptCase, 'name' | 'lua'> {
  const { parsed, effects, acquisitions } = analyzeScript(lua);
  return {
    role: parsed ? (acquisitions.length > 0 ? 'acquire' : 'other') : 'no Lua',
    effects: effects.map((effect) => `${effect.command} ${keyText(effect)} ${effect.guard}`),
  };
}

const keyText = ({ key }: ScriptEffect): string =>
  key.kind === 'KEYS' ? `KEYS[${key.index ?? '*'}]` : key.kind;
