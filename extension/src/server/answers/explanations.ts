/** The answers that edit nothing: why a fix is unsafe, why there is none, what a run of fixes has left, and a plan that waits for a click. */
import { CHOOSE_FIX, withoutPrefix } from '../../protocol/names.ts';
import type {
  CommandOffer,
  EditOffer,
  EditorFinding,
  Explanation,
  FixAllResult,
  Place,
  Review,
} from '../analysis/types.ts';
import type { Texts } from '../texts.ts';
import { toParams } from './diagnostics.ts';

/** A notification has room for a few sentences and buttons. */
export const MAX_PLACES = 3;

const labelOf = ({ name, line }: Place): string => `${name}:${line}`;

export const linkTo = (place: Place, texts: Texts): Explanation['links'][number] => ({
  title: texts.open(labelOf(place)),
  uri: place.uri,
  line: place.line - 1,
});

type Titled = Partial<Review> & { readonly title: string };

export const markUnsafe = ({ title, isSafe }: Titled, texts: Texts): string =>
  isSafe === false ? texts.unsafe(title) : title;

/** What a fix does, whether it is unsafe, and why. */
export const wordFix = (fix: Titled, texts: Texts): string =>
  texts.withCaveats(markUnsafe(fix, texts), fix.caveats ?? []);

/** Accompanies a preview, in which VS Code shows no label. The link keeps a long message from being cut off. */
export function explainCaveats(fix: Omit<EditOffer, 'edits'>, texts: Texts): Explanation {
  const links = fix.page ? [{ title: texts.readMore, uri: fix.page }] : [];
  return { title: fix.title, message: wordFix(fix, texts), links, isWarning: !fix.isSafe };
}

export function explainUnparsed(places: readonly Place[], texts: Texts): Explanation {
  const shown = places.slice(0, MAX_PLACES);
  const title = texts.unparsed(shown.map(labelOf));
  return { title, message: title, links: shown.map((place) => linkTo(place, texts)) };
}

/** Null if the run has fixed all that it found. */
export function explainRest(
  { edits, left, unparsed, skipped = [] }: FixAllResult,
  texts: Texts,
): Explanation | null {
  const count = left.reduce((sum, locks) => sum + locks.count, 0);
  const broken = unparsed.length > 0 ? [explainUnparsed(unparsed, texts)] : [];
  const shown = left.slice(0, MAX_PLACES - broken.length);
  const sentences = [
    ...skipped,
    ...broken.map(({ message }) => texts.sentence(message)),
    ...(count > 0 ? [texts.locksLeft(count)] : []),
    ...shown.map(({ place, reason }) => texts.leftBecause(labelOf(place), reason)),
    ...(left.length > shown.length ? [texts.othersLeft] : []),
  ];
  if (sentences.length === 0 && edits.length > 0) return null;
  const message = texts.paragraph(sentences) || texts.nothingToFix;
  const links = [...unparsed, ...shown.map(({ place }) => place)].slice(0, MAX_PLACES);
  return { title: message, message, links: links.map((place) => linkTo(place, texts)) };
}

export const offerPlanning = (uri: string, finding: EditorFinding, texts: Texts): CommandOffer => ({
  title: texts.chooseFix(withoutPrefix(finding.rule)),
  command: CHOOSE_FIX,
  finding: toParams(uri, finding),
});
