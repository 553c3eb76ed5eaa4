/** A message for users. The `language` setting selects the side. */
export interface Text {
  readonly en: string;
  readonly zh: string;
}

export type Texts<Id extends string> = Readonly<Record<Id, Text>>;

/** A line that a message names. It stays a place until the message is worded, so that an edit above it can shift it. */
export interface LineOfFile {
  readonly path: string;
  readonly line: number;
}

/** Words that exist in both languages. With `data`, they have placeholders of their own. */
export interface Phrase extends Text {
  readonly data?: TextData;
}

/** Values for placeholders. A string is code, and is printed as it is. */
export type TextData = Readonly<Record<string, string | LineOfFile | Phrase>>;

function wordValue(value: TextData[string], language: keyof Text): string {
  if (typeof value === 'string') return value;
  if ('line' in value) return String(value.line);
  return value.data ? fill(value[language], inLanguage(value.data, language)) : value[language];
}

export const inLanguage = (data: TextData, language: keyof Text): Record<string, string> =>
  Object.fromEntries(Object.entries(data).map(([key, value]) => [key, wordValue(value, language)]));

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

const UNITS = [
  { ms: 3_600_000, en: 'h', zh: '小时' },
  { ms: 60_000, en: 'min', zh: '分钟' },
  { ms: 1000, en: 's', zh: '秒' },
  { ms: 1, en: 'ms', zh: '毫秒' },
] as const;

/** Formats a TTL in the largest unit that needs no fraction: `8 s`, `10 min`. */
export function durationIn(locale: string, ttlMs: number): string {
  const unit = UNITS.find(({ ms }) => ttlMs >= ms && ttlMs % ms === 0) ?? UNITS[3];
  return `${ttlMs / unit.ms} ${unit[languageOf(locale)]}`;
}
