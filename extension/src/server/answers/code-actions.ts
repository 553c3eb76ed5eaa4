/** Turns planned fixes into code actions. Each carries its edit or its command, so resolving one has nothing left to do. */
import {
  CodeActionKind,
  CodeActionTriggerKind,
  Range,
  type CodeAction,
  type CodeActionContext,
  type TextDocumentEdit,
  type WorkspaceEdit,
} from 'vscode-languageserver/node';
import { EXPLAIN, FIX_ALL, FIX_LOCKS, NOT_A_LOCK, SHOW_RACE, withoutPrefix } from '../../protocol/names.ts';
import type { EditOffer, EditorFinding, Offers, Review } from '../analysis/types.ts';
import { textsIn } from '../texts.ts';
import type { Window } from '../window.ts';
import { toDiagnostic } from './diagnostics.ts';
import { explainCaveats, markUnsafe, wordFix } from './explanations.ts';

type Client = Pick<Window, 'isExtension' | 'language'>;
type Request = Pick<CodeActionContext, 'only' | 'triggerKind'>;
type MenuOffers = Offers & { readonly finding: EditorFinding };

/** A menu cuts a longer title off, so its caveats go into a message beside the preview. */
const MAX_TITLE_LENGTH = 160;
const START = Range.create(0, 0, 0, 0);

export const isNotebookCell = (uri: string): boolean => uri.startsWith('vscode-notebook-cell:');

/** A request without kinds gets quick fixes. */
export const asksForQuickFixes = ({ only }: Request): boolean =>
  !only || only.includes(CodeActionKind.Empty) || only.includes(CodeActionKind.QuickFix);

/**
 * On save, an editor applies the edits of all providers that answer one request, although each was computed for the same text.
 * So the request has to name our kind and no other source action, or come from a menu, where the user picks one action.
 */
export function asksForFixAll(uri: string, { only = [], triggerKind }: Request): boolean {
  // VS Code marks the requests of a notebook's save as invoked too.
  const isMenu = triggerKind === CodeActionTriggerKind.Invoked && !isNotebookCell(uri);
  const kinds = only.filter(
    (kind) => kind === CodeActionKind.Empty || kind.split('.')[0] === CodeActionKind.Source,
  );
  const menus: string[] = isMenu ? [CodeActionKind.Empty, CodeActionKind.Source] : [];
  return kinds.length > 0 && kinds.every((kind) => kind === FIX_ALL || menus.includes(kind));
}

/**
 * Lists the fixes, then the race, then the comments. VS Code would move an action without a diagnostic to the end.
 * @param notALock marks a lone acquire, which may have no finding
 */
export function listQuickFixes(
  uri: string,
  offers: readonly MenuOffers[],
  client: Client,
  notALock?: TextDocumentEdit | null,
): CodeAction[] {
  const texts = textsIn(client.language);
  const collect = (list: (offer: MenuOffers) => CodeAction[]): CodeAction[] =>
    offers.flatMap((offer) => {
      const diagnostics = [toDiagnostic(offer.finding, client.language)];
      return list(offer).map((action) => ({ ...action, kind: CodeActionKind.QuickFix, diagnostics }));
    });
  const fixes = collect((offer) =>
    offer.fixes.map((fix, index) => ({
      ...toAction(uri, fix, client),
      isPreferred: index === 0 && 'edits' in fix && fix.isSafe,
    })),
  );
  const hasOneRace =
    new Set(offers.flatMap(({ finding: { race } }) => (race ? JSON.stringify(race) : []))).size === 1;
  const races = collect(({ finding: { race, range, id, rule } }) => {
    const title = hasOneRace ? texts.showRace : texts.showRaceOf(withoutPrefix(rule));
    const command = { command: SHOW_RACE, title, arguments: [uri, range.start, id] };
    return race && client.isExtension ? [{ title: command.title, command }] : [];
  });
  const disables = collect(({ finding: { rule }, disableLine, disableFile, disableInHelper: helper }) => [
    ...editActions(texts.disableLine(rule), disableLine),
    ...editActions(texts.disableFile(rule), disableFile),
    ...(helper ? editActions(texts.disableInHelper(rule, helper.place), helper.edit) : []),
  ]);
  const annotations = editActions(texts.notALock, notALock).map((action) => ({
    ...action,
    kind: NOT_A_LOCK,
    diagnostics: offers.map(({ finding }) => toDiagnostic(finding, client.language)),
  }));
  const rank = ({ isPreferred, edit, command }: CodeAction): number =>
    isPreferred || command?.command === FIX_LOCKS ? 0 : edit ? 1 : 2;
  return omitRepeats([...fixes.sort((a, b) => rank(a) - rank(b)), ...races, ...annotations, ...disables]);
}

const editActions = (title: string, edit?: TextDocumentEdit | null): CodeAction[] =>
  edit ? [{ title, edit: { documentChanges: [edit] } }] : [];

/** The findings of one lock share its fix. */
function omitRepeats(actions: readonly CodeAction[]): CodeAction[] {
  const keys = actions.map(({ title, edit }) => JSON.stringify([title, edit]));
  return actions.filter((_, index) => keys.indexOf(keys[index] ?? '') === index);
}

/**
 * An edit also has a command if the user has not read its caveats. That command shows them.
 * @param isUnread the user has not seen the title
 */
export function toAction(
  uri: string,
  fix: Offers['fixes'][number],
  client: Client,
  isUnread = false,
): CodeAction {
  const texts = textsIn(client.language);
  if (!('edits' in fix)) {
    const title = wordFix(fix, texts);
    const [command, argument] = 'finding' in fix ? [fix.command, fix.finding] : [EXPLAIN, fix];
    return { title, command: { command, title, arguments: [argument] } };
  }
  const { caveats, edits } = fix;
  const title = markUnsafe(fix, texts);
  const short = edits.length > 1 ? texts.inFiles(title, edits.length) : title;
  const long = texts.withCaveats(short, caveats);
  const hidesCaveats = caveats.length > 0 && long.length > MAX_TITLE_LENGTH;
  const withReason = texts.withCaveats(short, fix.isSafe ? [] : caveats.slice(0, 1));
  const abridged = texts.withPreview(withReason.length > MAX_TITLE_LENGTH ? short : withReason);
  const needsMessage = hidesCaveats || (isUnread && (caveats.length > 0 || !fix.isSafe));
  const needsPreview = needsMessage || edits.some(({ textDocument }) => textDocument.uri !== uri);
  return {
    title: hidesCaveats ? abridged : long,
    edit: needsPreview ? withPreview(fix, client) : { documentChanges: [...edits] },
    ...(needsMessage && { command: { command: EXPLAIN, title, arguments: [explainCaveats(fix, texts)] } }),
  };
}

const annotate = (annotationId: string, { textDocument, edits }: TextDocumentEdit): TextDocumentEdit => ({
  textDocument,
  edits: edits.map((edit) => ({ ...edit, annotationId })),
});

export function withPreview(
  offer: Partial<Review> & Omit<EditOffer, keyof Review>,
  client: Client,
): WorkspaceEdit {
  const { edits, raceTest } = offer;
  const texts = textsIn(client.language);
  const documentChanges: WorkspaceEdit['documentChanges'] = edits.map((edit) => annotate('fix', edit));
  const fix = { label: wordFix(offer, texts), needsConfirmation: !client.isExtension };
  if (!client.isExtension) return { documentChanges, changeAnnotations: { fix } };
  // VS Code leaves edits that need confirmation unticked, which invites applying half a fix, so another change opens the preview:
  // the optional test, or else the creation of a file that exists, for which VS Code shows no row.
  const existing = edits.map(({ textDocument }) => textDocument.uri).find((uri) => uri.startsWith('file:'));
  if (raceTest) {
    const { uri, text } = raceTest;
    documentChanges.push(
      { kind: 'create', uri, annotationId: 'optional' },
      annotate('optional', {
        textDocument: { uri, version: null },
        edits: [{ range: START, newText: text }],
      }),
    );
  } else if (existing)
    documentChanges.push({
      kind: 'create',
      uri: existing,
      options: { ignoreIfExists: true },
      annotationId: 'optional',
    });
  else fix.needsConfirmation = true;
  const optional = { label: raceTest ? texts.addTest : texts.review, needsConfirmation: true };
  return { documentChanges, changeAnnotations: { fix, optional } };
}
