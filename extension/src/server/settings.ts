/** The user's settings for a folder, as the editor knows them. */
import { isDeepStrictEqual } from 'node:util';
import { LOCKPROOF, withoutPrefix } from '../protocol/names.ts';
import {
  DEFAULT_SETTINGS,
  LEVELS,
  SETTINGS,
  type Level,
  type Setting,
  type Settings,
} from '../protocol/settings.ts';

/** Editors do not validate what users write, so an invalid value falls back to its default. */
export function readSettings(given: unknown): Settings {
  if (typeof given !== 'object' || given === null) return DEFAULT_SETTINGS;
  const valid = Object.entries(given).filter(([name, value]) => {
    if (!Object.hasOwn(SETTINGS, name)) return false;
    const { choices, default: initial }: Setting = SETTINGS[name as keyof Settings];
    return kindOf(value) === kindOf(initial) && (!choices || Object.hasOwn(choices, String(value)));
  });
  const settings = { ...DEFAULT_SETTINGS, ...Object.fromEntries(valid) };
  return { ...settings, rules: readLevels(settings.rules) };
}

/** Accepts the entries of an ESLint configuration, such as `0` and `["warn"]`. A rule with an invalid level keeps its own. */
function readLevels(entries: Readonly<Record<string, unknown>>): Settings['rules'] {
  const levels: Record<string, Level> = {};
  for (const [rule, entry] of Object.entries(entries)) {
    const [written] = [entry].flat();
    const level = [...LEVELS].find(([spelling]) => String(spelling) === String(written))?.[1];
    if (level) levels[`${LOCKPROOF}/${withoutPrefix(rule)}`] = level;
  }
  return levels;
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
