/** The user's settings for a folder, as the editor knows them. */
import { isDeepStrictEqual } from 'node:util';
import { DEFAULT_SETTINGS, SETTINGS, type Settings } from '../protocol/settings.js';

/** Editors do not validate what users write, so an invalid value falls back to its default. */
function readSettings(given: unknown): Settings {
  if (typeof given !== 'object' || given === null) return DEFAULT_SETTINGS;
  const valid = Object.entries(given).filter(([name, value]) => {
    if (!Object.hasOwn(SETTINGS, name)) return false;
    const { choices, default: initial } = SETTINGS[name as keyof Settings];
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

/** Asks the editor once for each folder. */
export class SettingsByFolder {
  readonly #ask: (folder: string | undefined) => Promise<unknown>;
  readonly #known = new Map<string | undefined, Promise<Settings>>();

  /** @param ask receives a folder's URI, or undefined for files outside all folders */
  constructor(ask: (folder: string | undefined) => Promise<unknown>) {
    this.#ask = ask;
  }

  of(folder: string | undefined): Promise<Settings> {
    let settings = this.#known.get(folder);
    if (!settings) {
      settings = this.#ask(folder).then(readSettings, () => DEFAULT_SETTINGS);
      this.#known.set(folder, settings);
    }
    return settings;
  }

  clear(): void {
    this.#known.clear();
  }
}
