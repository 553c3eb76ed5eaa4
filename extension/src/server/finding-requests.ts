/** Handles the requests about a finding: hover, race, quick fixes and fix on save. */
import { posix } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  CancellationTokenSource,
  CodeActionTriggerKind,
  type Location,
  type CancellationToken,
  type CodeAction,
  type Connection,
  type TextDocuments,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { RaceRequest } from '../protocol/messages.js';
import { FIX_ALL } from '../protocol/names.js';
import type { AnalysisThread } from './analysis/thread.js';
import type { Offers } from './analysis/types.js';
import {
  asksForFixAll,
  asksForQuickFixes,
  isNotebookCell,
  listQuickFixes,
  toAction,
} from './answers/code-actions.js';
import { findingAt, findingsIn, selectFinding } from './answers/diagnostics.js';
import { createHover } from './answers/hover.js';
import { handleFixCommands } from './fix-commands.js';
import type { Report } from './reports.js';
import { textsIn } from './texts.js';
import type { Window } from './window.js';

const FIX_ON_SAVE_MS = 1_000;
/** Selecting a whole file also asks for code actions, and must not plan every fix in it. */
const MAX_PLANNED_FINDINGS = 4;
/** The largest repositories, in source files, in which a menu waits for its fixes. The light bulb appears unasked, so it may cost less. */
const MAX_SOURCES = { lightBulb: 1_000, invoked: 5_000 };

export interface Services {
  readonly connection: Connection;
  readonly documents: TextDocuments<TextDocument>;
  readonly window: Window;
  readonly thread: AnalysisThread;
  readonly reportOf: (uri: string, token: CancellationToken) => Promise<Pick<Report, 'findings' | 'target'>>;
  /** While the user types: the findings that are shown without an analysis. */
  readonly estimateOf: (uri: string) => Report['findings'] | null;
  /** False if the last analysis of a document found nothing. */
  readonly mayHaveFindings: (uri: string) => boolean;
}

export function handleFindingRequests(services: Services): void {
  const { connection, window, thread, reportOf } = services;

  connection.onHover(async ({ textDocument: { uri }, position }, token) => {
    const { findings, target } = await reportOf(uri, token);
    const finding = findingAt(findings, position);
    return target && finding ? createHover(uri, finding, window) : null;
  });

  connection.onRequest(RaceRequest.type, async (params, token) => {
    const { findings, target } = await reportOf(params.textDocument.uri, token);
    const finding = selectFinding(
      findings.filter(({ race }) => race),
      params,
    );
    return target && finding
      ? thread.run('replayRace', { ...target, findingId: finding.id }, { token })
      : null;
  });

  connection.onCodeAction(async ({ textDocument: { uri }, range, context }, token) => {
    const isInvoked = context.triggerKind === CodeActionTriggerKind.Invoked;
    const fixFile = isInvoked ? fixAll : fixOnSave;
    // An editor asks for its light bulb after every key.
    const estimate = isInvoked ? null : services.estimateOf(uri);
    const mayHaveFixes = !estimate || findingsIn(estimate, range).length > 0;
    return [
      ...(mayHaveFixes && asksForQuickFixes(context)
        ? await planQuickFixes(services, { uri, range, isInvoked }, token)
        : []),
      ...(asksForFixAll(uri, context) ? await fixFile(services, uri, token) : []),
    ];
  });
  // Some clients resolve every action that has no edit.
  connection.onCodeActionResolve((action) => action);

  handleFixCommands(services);
}

async function planQuickFixes(
  { reportOf, thread, window }: Services,
  { uri, range, isInvoked }: Location & { readonly isInvoked: boolean },
  token: CancellationToken,
): Promise<CodeAction[]> {
  const { findings, target } = await reportOf(uri, token);
  if (!target) return [];
  // Other editors do not have the command that plans later.
  const maxSources = window.isExtension ? MAX_SOURCES[isInvoked ? 'invoked' : 'lightBulb'] : Infinity;
  const offers: Offers[] = [];
  for (const { id } of findingsIn(findings, range).slice(0, MAX_PLANNED_FINDINGS)) {
    const offer = await thread.run('listMenuOffers', { ...target, findingId: id, maxSources }, { token });
    if (offer) offers.push(offer);
  }
  return listQuickFixes(uri, offers, window);
}

async function fixAll(
  { reportOf, thread, window }: Services,
  uri: string,
  token: CancellationToken,
  isSave = false,
): Promise<CodeAction[]> {
  const { findings, target } = await reportOf(uri, token);
  if (!target || findings.length === 0) return [];
  // A save must not edit other files, and in a notebook or another editor it cannot be told from a command.
  const edits =
    isSave || !window.isExtension || isNotebookCell(uri)
      ? await thread.run('fixWithinFile', { ...target, isSave }, { token })
      : await thread.run('fixFile', target, { token });
  const fix = { title: textsIn(window.language).fixAll, isSafe: true, caveats: [], edits, raceTest: null };
  return edits.length > 0 ? [{ ...toAction(uri, fix, window), kind: FIX_ALL }] : [];
}

/** After the time limit, the planning goes on until the next edit, so that later saves can skip the fixes that it declines. */
async function fixOnSave(services: Services, uri: string): Promise<CodeAction[]> {
  const { window, documents, mayHaveFindings } = services;
  const source = new CancellationTokenSource();
  const planning = fixAll(services, uri, source.token, true);
  const actions = await Promise.race([planning, delay(FIX_ON_SAVE_MS, null)]);
  if (actions) return actions;
  const listener = documents.onDidChangeContent(() => {
    listener.dispose();
    source.cancel();
  });
  const name = decodeURIComponent(posix.basename(uri));
  if (mayHaveFindings(uri)) window.warnOnce(textsIn(window.language).fixOnSaveTimedOut(name));
  return [];
}
