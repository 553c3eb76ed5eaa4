/** Changes the dependencies in a `package.json`, and leaves the rest of the file as it is. */
import { setField } from './edit-json.ts';
import { parseManifest, PRODUCTION, RUNTIME, SECTIONS } from './shared/manifest.ts';

/**
 * Adds the runtime to `dependencies`, or moves it there from `devDependencies`.
 *
 * @returns null if it is a production dependency already
 */
export function addRuntime(text: string, spec: string): string | null {
  const manifest = parseManifest(text);
  if (PRODUCTION.some((section) => manifest[section]?.[RUNTIME] !== undefined)) return null;
  const { [RUNTIME]: devSpec, ...devDependencies } = manifest.devDependencies ?? {};
  const moved = devSpec === undefined ? text : setField(text, 'devDependencies', devDependencies);
  return setDependency(moved, RUNTIME, devSpec ?? spec, 'dependencies');
}

/** Changes a package's entry where it stands, or else adds it to `section` in alphabetical order. */
export function setDependency(
  text: string,
  name: string,
  spec: string,
  section: (typeof SECTIONS)[number],
): string {
  const manifest = parseManifest(text);
  const current = SECTIONS.find((each) => manifest[each]?.[name] !== undefined);
  if (current) return setField(text, current, { ...manifest[current], [name]: spec });
  const entries = Object.entries(manifest[section] ?? {});
  const next = entries.findIndex(([other]) => other > name);
  entries.splice(next < 0 ? entries.length : next, 0, [name, spec]);
  return setField(text, section, Object.fromEntries(entries));
}

/**
 * Gives some packages their former entries back, in a manifest that has been edited since.
 *
 * @throws SyntaxError
 */
export function restoreDependencies(text: string, before: string, names: readonly string[]): string {
  const [current, former] = [parseManifest(text), parseManifest(before)];
  return SECTIONS.reduce((restored, section) => {
    if (names.every((name) => current[section]?.[name] === former[section]?.[name])) return restored;
    const entries = new Map(Object.entries(current[section] ?? {}));
    for (const name of names) {
      const spec = former[section]?.[name];
      if (spec === undefined) entries.delete(name);
      else entries.set(name, spec);
    }
    return setField(restored, section, Object.fromEntries(entries));
  }, text);
}
