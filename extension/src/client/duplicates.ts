/** Which findings another extension shows already, because it runs the same rules. VS Code itself merges nothing. */
import type { Diagnostic } from 'vscode';
import { LOCKPROOF, withoutPrefix } from '../protocol/names.js';

/** Sources of extensions that run ESLint plugins. */
const LINTERS: ReadonlySet<string | undefined> = new Set(['eslint', 'oxc']);

/** The compared part of a diagnostic. */
export type Marker = Pick<Diagnostic, 'source' | 'code'> & { readonly range: { readonly start: Place } };
interface Place {
  readonly line: number;
  readonly character: number;
}

/**
 * The findings that no other extension shows.
 *
 * During typing, the other extension's positions lag behind the text. So when it has as many findings of a rule as we have, they
 * are taken to be the same ones: else each new line would make ours flash up.
 * @param ours findings of one document
 * @param all what all extensions show in this document
 */
export function withoutDuplicates<Ours extends Marker>(
  ours: readonly Ours[],
  all: readonly Marker[],
): Ours[] {
  const theirs = all.filter(({ source }) => LINTERS.has(source));
  return ours.filter((finding) => {
    const rule = ruleOf(finding);
    const same = theirs.filter((marker) => ruleOf(marker) === rule);
    const asMany = same.length >= ours.filter((other) => ruleOf(other) === rule).length;
    return !asMany && !same.some((marker) => startsAt(marker, finding.range.start));
  });
}

/** Full rule name. Oxc writes `lockproof(no-blind-release)` for `lockproof/no-blind-release`. */
export function ruleOf({ code, source }: Pick<Marker, 'code' | 'source'>): string {
  const name = String(typeof code === 'object' ? code.value : code);
  if (source === LOCKPROOF) return `${LOCKPROOF}/${withoutPrefix(name)}`;
  return name.replace(new RegExp(`^${LOCKPROOF}\\((.+)\\)$`), `${LOCKPROOF}/$1`);
}

function startsAt({ range: { start } }: Marker, place: Place): boolean {
  return start.line === place.line && start.character === place.character;
}
