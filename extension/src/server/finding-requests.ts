/** Handles the requests that an editor sends unasked or expects to be quick: hover, race, quick fixes and fix on save. */
import { posix } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  CancellationTokenSource,
  CodeActionTriggerKind,
  type CancellationToken,
  type CodeAction,
  type CodeActionContext,
  type Location,
  type TextDocumentEdit,
} from 'vscode-languageserver/node';
import { RaceRequest } from '../protocol/messages.ts';
import { FIX_ALL, FIX_FILE } from '../protocol/names.ts';
import type { EditorFinding, Offers } from './analysis/types.ts';
import {
  asksForFixAll,
  asksForQuickFixes,
  isNotebookCell,
  listQuickFixes,
  toAction,
} from './answers/code-actions.ts';
import { findingAt, findingsIn, selectFinding, touches } from './answers/diagnostics.ts';
import { explainUnparsed, offerPlanning, wordFix } from './answers/explanations.ts';
import { createHover } from './answers/hover.ts';
import { fixFile } from './fix-commands.ts';
import { targetToFix, type Report } from './reports.ts';
import { reportOf, type Session } from './session.ts';

const FIX_ON_SAVE_MS = 1_000;
/** Selecting a whole file also asks for code actions, and must not plan every fix in it. */
const MAX_PLANNED_FINDINGS = 4;

export function handleFindingRequests(session: Session): void {
  const { connection, documents, window, reports, publisher, replays } = session;

  connection.onHover(async ({ textDocument: { uri }, position }, token) => {
    const document = documents.get(uri);
    const finding = document && findingAt(await reports.findingsOf(document, token), position);
    if (!finding) return null;
    const best = await findBestOffer(session, uri, finding, token);
    const repair = best && 'repair' in best ? best.repair : undefined;
    const warning = best && 'isSafe' in best && !best.isSafe ? wordFix(best, window.texts) : undefined;
    return createHover(uri, finding, window, repair, warning);
  });

  connection.onRequest(RaceRequest, async (params, token) => {
    const { uri } = params.textDocument;
    const { findings } = await reportOf(session, uri, token);
    const finding = selectFinding(
      findings.filter(({ race }) => race !== null || params.findingId !== undefined),
      params,
    );
    return finding ? replays.raceOf(uri, finding) : null;
  });

  connection.onCodeAction(async ({ textDocument: { uri }, range, context }, token) => {
    const document = documents.get(uri);
    const isInvoked = context.triggerKind === CodeActionTriggerKind.Invoked;
    // An editor asks for its light bulb after every key.
    const estimate = isInvoked || !document ? null : publisher.estimate(document);
    const mayHaveFixes = !estimate || findingsIn(estimate, range).length > 0;
    return [
      ...(mayHaveFixes && asksForQuickFixes(context) ? await listMenu(session, { uri, range }, token) : []),
      ...(asksForFixAll(uri, context) ? await fixAll(session, uri, context, token) : []),
    ];
  });
  // Some clients resolve every action that has no edit.
  connection.onCodeActionResolve((action) => action);
}

const HOVER_PLAN_MS = 4_000;

/** The first entry of a finding's menu. A hover waits neither for a long plan nor for a busy thread. */
async function findBestOffer(
  session: Session,
  uri: string,
  { id }: EditorFinding,
  token: CancellationToken,
): Promise<Offers['fixes'][number] | undefined> {
  if (session.threads.isOccupied) return undefined;
  const { target, unparsed } = await reportOf(session, uri, token);
  if (!target || unparsed) return undefined;
  const source = new CancellationTokenSource();
  token.onCancellationRequested(() => {
    source.cancel();
  });
  const planning = session.threads.run(
    'listMenuOffers',
    { ...target, findingId: id },
    { token: source.token },
  );
  const offers = await Promise.race([planning, delay(HOVER_PLAN_MS, null, { ref: false })]);
  source.cancel();
  return offers?.fixes[0];
}

async function listMenu(
  session: Session,
  { uri, range }: Location,
  token: CancellationToken,
): Promise<CodeAction[]> {
  const report = await reportOf(session, uri, token);
  const entries = [];
  for (const finding of findingsIn(report.findings, range).slice(0, MAX_PLANNED_FINDINGS)) {
    const offers = await planMenuOffers(session, uri, report, finding, token);
    if (offers?.replay) session.replays.add(uri, finding, offers.replay);
    if (offers) entries.push({ ...offers, finding });
  }
  const { target, loneAcquires } = report;
  const acquire = loneAcquires?.find((lines) => touches(lines, range));
  const notALock =
    target &&
    acquire &&
    (await session.threads.run('markAsNoLock', { ...target, line: acquire.start.line + 1 }, { token }));
  return listQuickFixes(uri, entries, session.window, notALock);
}

async function planMenuOffers(
  { threads, window }: Session,
  uri: string,
  { target, unparsed }: Report,
  finding: EditorFinding,
  token: CancellationToken,
): Promise<Offers | null> {
  if (unparsed) return { fixes: [explainUnparsed([unparsed], window.texts)] };
  if (!target) return null;
  // Other editors do not have the command that plans later.
  if (window.isExtension && threads.isOccupied) return { fixes: [offerPlanning(uri, finding, window.texts)] };
  const task = window.isExtension ? 'listMenuOffers' : 'listOffers';
  return threads.run(task, { ...target, findingId: finding.id }, { token });
}

async function fixAll(
  session: Session,
  uri: string,
  { only = [], triggerKind }: CodeActionContext,
  token: CancellationToken,
): Promise<CodeAction[]> {
  const { window, threads } = session;
  const title = window.texts.fixAll;
  let edits: readonly TextDocumentEdit[] | 'costly';
  // A save must not edit other files, and in a notebook or another editor it cannot be told from a command.
  const staysInFile = !window.isExtension || isNotebookCell(uri);
  if (triggerKind !== CodeActionTriggerKind.Invoked) edits = await fixOnSave(session, uri);
  else if (!staysInFile && only.includes(FIX_ALL)) edits = await fixFile(session, uri, token);
  else {
    const target = targetToFix(await reportOf(session, uri, token));
    if (!target) return [];
    if (staysInFile) edits = await threads.run('fixWithinFile', { ...target, isSave: false }, { token });
    else edits = threads.isOccupied ? 'costly' : await threads.run('fixFileForMenu', target, { token });
  }
  if (edits === 'costly') return [{ title, kind: FIX_ALL, command: { title, command: FIX_FILE } }];
  const fix = { title, isSafe: true, caveats: [], edits };
  return edits.length > 0 ? [{ ...toAction(uri, fix, window), kind: FIX_ALL }] : [];
}

/** After the time limit, the planning goes on until the next edit, so that later saves can skip the fixes that it declines. */
async function fixOnSave(session: Session, uri: string): Promise<TextDocumentEdit[]> {
  const { window, documents, reports, threads } = session;
  const source = new CancellationTokenSource();
  const { token } = source;
  const planning = reportOf(session, uri, token)
    .then(targetToFix)
    .then((target) => (target ? threads.run('fixWithinFile', { ...target, isSave: true }, { token }) : []));
  const edits = await Promise.race([planning, delay(FIX_ON_SAVE_MS, null)]);
  if (edits) return edits;
  const listener = documents.onDidChangeContent(() => {
    listener.dispose();
    source.cancel();
  });
  const document = documents.get(uri);
  if (document && reports.statusOf(document)?.findings !== 0)
    window.warnOnce(window.texts.fixOnSaveTimedOut(decodeURIComponent(posix.basename(uri))));
  return [];
}
