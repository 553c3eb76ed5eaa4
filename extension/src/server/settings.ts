/** The user's settings for a folder, as the editor knows them. */
import { isDeepStrictEqual } from 'node:util';
import { DEFAULT_SETTINGS, SETTINGS, type Setting, type Settings } from '../protocol/settings.js';

/** Editors do not validate what users write, so an invalid value falls back to its default. */
export function readSettings(given: unknown): Settings {
  if (typeof given !== 'object' || given === null) return DEFAULT_SETTINGS;
  const valid = Object.entries(given).filter(([name, value]) => {
    if (!Object.hasOwn(SETTINGS, name)) return false;
    const { choices, default: initial }: Setting = SETTINGS[name as keyof Settings];
    return kindOf(value) === kindOf(initial) && (!choices || Object.hasOwn(choices, String(value)));
  });
  return { ...DEFAULT_SETTINGS, ...Object.fromEntries(valid) };
}

export const changedSettings = (settings: Settings): Partial<Settings> =>
  Object.fromEntries(
    Object.entries(settings).filter(
      ([name, value]) => !isDeepStrictEqual(value, DEFAULT_SETTINGS[name as keyof Settings]),
    ),
  );

function kindOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'list' : typeof value;
}
