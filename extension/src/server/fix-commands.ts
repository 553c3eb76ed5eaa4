/** Handles what runs once the user has chosen an action: one fix, many fixes, the install, an explanation. */
import { basename } from 'node:path';
import type { CancellationToken, CodeAction, TextDocumentEdit } from 'vscode-languageserver/node';
import {
  AddRuntimeRequest,
  FixesRequest,
  FixRequest,
  FixWorkspaceRequest,
  type FindingParams,
} from '../protocol/messages.ts';
import { ADD_RUNTIME, EXPLAIN, FIX_LOCKS } from '../protocol/names.ts';
import type { RunOptions } from './analysis/thread.ts';
import type { Explanation, FixAllResult } from './analysis/types.ts';
import { toAction, withPreview } from './answers/code-actions.ts';
import { selectFinding } from './answers/diagnostics.ts';
import { explainCaveats, explainRest, explainUnparsed, wordFix } from './answers/explanations.ts';
import { addRuntime } from './install/request.ts';
import { showMessage, withProgress } from './notices.ts';
import { targetToFix, type Report } from './reports.ts';
import { reportOf, type Session } from './session.ts';

export function handleFixCommands(session: Session): void {
  const { connection, threads, scan, window } = session;
  connection.onRequest(FixRequest, async (params, token) => {
    const [best = null] = await planActions(session, params, token, { isBestOnly: true });
    return best;
  });
  connection.onRequest(FixesRequest, (params, token) => planActions(session, params, token));
  connection.onRequest(AddRuntimeRequest, (params, token) => addRuntime(session, params, token));
  connection.onRequest(FixWorkspaceRequest, async (token) => {
    const { edits } = await fixMany(session, token, async (options) => ({
      ...(await threads.run('fixWorkspace', { targets: scan.listTargets() }, options)),
      skipped: scan.hasChecked ? [] : scan.listSkipped().map(({ reason }) => reason),
    }));
    return edits.length > 0 ? withPreview({ title: window.texts.fixAll, edits }, window) : null;
  });
  connection.onExecuteCommand(async ({ command, arguments: args }, token) => {
    const argument: unknown = args?.[0];
    if (!argument) return;
    if (command === ADD_RUNTIME) await addRuntimeAndFix(session, argument as FindingParams, token);
    if (command === FIX_LOCKS) await fixLocksOfHelper(session, argument as FindingParams, token);
    if (command === EXPLAIN) showMessage(connection, argument as Explanation);
  });
}

/** Empty if the finding is gone. */
async function planActions(
  session: Session,
  params: FindingParams,
  token: CancellationToken,
  { isBestOnly } = { isBestOnly: false },
): Promise<CodeAction[]> {
  const { threads, window, replays } = session;
  const { uri } = params.textDocument;
  const { findings, target, unparsed } = await reportOf(session, uri, token);
  if (unparsed) return [toAction(uri, explainUnparsed([unparsed], window.texts), window)];
  const finding = selectFinding(findings, params);
  if (!target || !finding) return [];
  const offers = await threads.run(
    'listOffers',
    { ...target, findingId: finding.id, isBestOnly },
    { token, isWatched: window.isExtension },
  );
  if (offers?.replay) replays.add(uri, finding, offers.replay);
  return offers?.fixes.map((fix) => toAction(uri, fix, window, true)) ?? [];
}

/** For other editors. The extension applies the fix itself. */
async function addRuntimeAndFix(
  session: Session,
  params: FindingParams,
  token: CancellationToken,
): Promise<void> {
  const { window, workspace } = session.connection;
  const failure = await addRuntime(session, params, token);
  const [action] = failure === null ? await planActions(session, params, token, { isBestOnly: true }) : [];
  if (action?.edit) {
    if (action.command) showMessage(session.connection, action.command.arguments?.[0] as Explanation);
    await workspace.applyEdit({ label: action.title, edit: action.edit });
  } else if (action?.command?.command === FIX_LOCKS) await fixLocksOfHelper(session, params, token);
  else window.showErrorMessage(failure ?? action?.title ?? session.window.texts.findingGone);
}

/** Plans with progress, and says what is left. */
async function fixMany<Result extends FixAllResult>(
  { connection, window }: Session,
  token: CancellationToken,
  plan: (options: RunOptions) => Promise<Result>,
): Promise<Result> {
  const result = await withProgress(window, 'plan', token, (running) =>
    plan({
      token: running.token,
      isWatched: true,
      onStep: ({ fixes, path }) => {
        running.report(window.texts.planStep(fixes, basename(path)));
      },
    }),
  );
  const rest = explainRest(result, window.texts);
  if (rest) showMessage(connection, rest);
  return result;
}

const withoutPlan = ({ unparsed, target, reason }: Report): FixAllResult => ({
  edits: [],
  left: [],
  unparsed: unparsed ? [unparsed] : [],
  skipped: reason && !target && !unparsed ? [reason] : [],
});

export async function fixFile(
  session: Session,
  uri: string,
  token: CancellationToken,
): Promise<readonly TextDocumentEdit[]> {
  const { edits } = await fixMany(session, token, async (options) => {
    const report = await reportOf(session, uri, token);
    const target = targetToFix(report);
    return target ? session.threads.run('fixFile', target, options) : withoutPlan(report);
  });
  return edits;
}

async function fixLocksOfHelper(
  session: Session,
  params: FindingParams,
  token: CancellationToken,
): Promise<void> {
  const { uri } = params.textDocument;
  const { texts } = session.window;
  const fix = await fixMany(session, token, async (options) => {
    const report = await reportOf(session, uri, token);
    const finding = selectFinding(report.findings, params);
    if (!report.target || !finding) return { ...withoutPlan(report), title: '', isSafe: true, caveats: [] };
    const target = { ...report.target, findingId: finding.id };
    const { fixed, ...result } = await session.threads.run('fixLocksOfHelper', target, options);
    if (fixed) session.replays.add(uri, finding, { advice: wordFix(result, texts), fixed });
    return result;
  });
  if (fix.edits.length === 0) return;
  if (fix.caveats.length > 0 || !fix.isSafe) showMessage(session.connection, explainCaveats(fix, texts));
  // The answer comes only when the user closes the preview.
  void session.connection.workspace.applyEdit(withPreview(fix, session.window));
}
