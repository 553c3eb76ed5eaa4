/** Detects findings that another extension already shows. VS Code does not merge equal diagnostics. */
import type { Position } from 'vscode-languageclient';
import type { Diagnostic } from 'vscode';
import { LOCKPROOF, withoutPrefix } from '../protocol/names.ts';

/** Sources of extensions that run ESLint plugins. */
const LINTERS: ReadonlySet<string | undefined> = new Set(['eslint', 'oxc']);

/** The compared part of a diagnostic. */
export type Marker = Pick<Diagnostic, 'source' | 'code'> & { readonly range: { readonly start: Position } };

/**
 * The findings that no other extension shows.
 *
 * During typing, the other extension's positions lag behind the text. If it has at least as many findings of a rule, they count as
 * duplicates wherever they are; otherwise ours would flicker with each new line.
 * @param ours findings of one document
 * @param all the document's diagnostics from all extensions
 */
export function withoutDuplicates<Ours extends Marker>(
  ours: readonly Ours[],
  all: readonly Marker[],
): Ours[] {
  const theirs = all.filter(({ source }) => LINTERS.has(source));
  return ours.filter((finding) => {
    const rule = ruleOf(finding);
    const same = theirs.filter((marker) => ruleOf(marker) === rule);
    const isCovered = same.length >= ours.filter((other) => ruleOf(other) === rule).length;
    return !isCovered && !same.some((marker) => startsAt(marker, finding.range.start));
  });
}

/** Full rule name. Oxc writes `lockproof(no-blind-release)` for `lockproof/no-blind-release`. */
export function ruleOf({ code, source }: Pick<Marker, 'code' | 'source'>): string {
  const name = String(typeof code === 'object' ? code.value : code);
  if (source === LOCKPROOF) return `${LOCKPROOF}/${withoutPrefix(name)}`;
  return name.replace(new RegExp(`^${LOCKPROOF}\\((.+)\\)$`), `${LOCKPROOF}/$1`);
}

function startsAt({ range: { start } }: Marker, { line, character }: Position): boolean {
  return start.line === line && start.character === character;
}
