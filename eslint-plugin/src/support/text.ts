/** A message for users. The `language` setting selects the side. */
export interface Text {
  readonly en: string;
  readonly zh: string;
}

export type Texts<Id extends string> = Readonly<Record<Id, Text>>;

/** Values for placeholders: code as it is, or words that exist in both languages. */
export type TextData = Readonly<Record<string, string | Text>>;

export const inLanguage = (data: TextData, language: keyof Text): Record<string, string> =>
  Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, typeof value === 'string' ? value : value[language]]),
  );

/** Fills placeholders as ESLint does. */
export const fill = (text: string, data: Readonly<Record<string, string>>): string =>
  text.replaceAll(/\{\{(\w+)\}\}/g, (_, key: string) => data[key] ?? '');

/** A catalog with each `{ en, zh }` pair replaced by one language's side. */
export type Localized<Catalog> = Catalog extends { readonly en: infer Message; readonly zh: unknown }
  ? Message
  : Catalog extends string | readonly unknown[] | ((...args: never[]) => unknown)
    ? Catalog
    : { readonly [Key in keyof Catalog]: Localized<Catalog[Key]> };

/** Declares a pair of message functions; the Chinese one takes its parameter types from the English one. */
export const message = <Args extends unknown[]>(pair: {
  readonly en: (...args: Args) => string;
  readonly zh: (...args: NoInfer<Args>) => string;
}): typeof pair => pair;

/** Selects one language throughout a nested catalog. Entries that are not pairs are the same in both languages. */
export function localize<Catalog>(catalog: Catalog, language: keyof Text): Localized<Catalog> {
  return selectLanguage(catalog, language) as Localized<Catalog>;
}

function selectLanguage(entry: unknown, language: keyof Text): unknown {
  if (typeof entry !== 'object' || entry === null || Array.isArray(entry)) return entry;
  if ('en' in entry && 'zh' in entry) return entry[language];
  return Object.fromEntries(
    Object.entries(entry).map(([key, value]) => [key, selectLanguage(value, language)]),
  );
}

/**
 * Chooses the language for a POSIX or BCP 47 locale, such as `zh_CN.UTF-8` or `zh-Hans-CN`. Traditional Chinese gets English, as it
 * does from VS Code's own bundles.
 */
export const languageOf = (locale: string | undefined): keyof Text =>
  /^zh(?:$|[.@]|[-_](?:hans|cn|sg))/i.test(locale ?? '') ? 'zh' : 'en';
