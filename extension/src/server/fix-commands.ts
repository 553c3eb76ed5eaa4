/** Handles what runs once the user has chosen an action: the best fix, the install, the fixes of a helper's locks, an explanation. */
import { Range, type CancellationToken, type CodeAction, type Connection } from 'vscode-languageserver/node';
import { AddRuntimeRequest, FixesRequest, FixRequest, type FindingParams } from '../protocol/messages.js';
import { ADD_RUNTIME, EXPLAIN, FIX_LOCKS } from '../protocol/names.js';
import type { Explanation, FindingTarget, Offers } from './analysis/types.js';
import { toAction, withPreview } from './answers/code-actions.js';
import { selectFinding } from './answers/diagnostics.js';
import type { Services } from './finding-requests.js';
import { installRuntime } from './install-runtime.js';
import { textsIn } from './texts.js';

export function handleFixCommands(services: Services): void {
  const { connection } = services;
  connection.onRequest(FixRequest.type, (params, token) => planBestAction(services, params, token));
  connection.onRequest(FixesRequest.type, async (params, token) =>
    (await listFixes(services, params, token)).map((fix) =>
      toAction(params.textDocument.uri, fix, services.window, true),
    ),
  );
  connection.onRequest(AddRuntimeRequest.type, (params, token) => addRuntime(services, params, token));
  connection.onExecuteCommand(async ({ command, arguments: args }, token) => {
    const argument: unknown = args?.[0];
    if (!argument) return;
    if (command === ADD_RUNTIME) await addRuntimeAndFix(services, argument as FindingParams, token);
    if (command === FIX_LOCKS) await fixLocksOfHelper(services, argument as FindingParams, token);
    if (command === EXPLAIN) void explain(connection, argument as Explanation);
  });
}

async function findTarget(
  { reportOf }: Services,
  params: FindingParams,
  token: CancellationToken,
): Promise<FindingTarget | undefined> {
  const { findings, target } = await reportOf(params.textDocument.uri, token);
  const finding = selectFinding(findings, params);
  return target && finding && { ...target, findingId: finding.id };
}

async function listFixes(
  services: Services,
  params: FindingParams,
  token: CancellationToken,
): Promise<Offers['fixes']> {
  const target = await findTarget(services, params, token);
  return (target && (await services.thread.run('listOffers', target, { token })))?.fixes ?? [];
}

async function planBestAction(
  services: Services,
  params: FindingParams,
  token: CancellationToken,
): Promise<CodeAction | null> {
  const [best] = await listFixes(services, params, token);
  return best ? toAction(params.textDocument.uri, best, services.window, true) : null;
}

/** @returns why it failed, or null */
async function addRuntime(
  services: Services,
  params: FindingParams,
  token: CancellationToken,
): Promise<string | null> {
  const { connection, thread, window } = services;
  const texts = textsIn(window.language);
  // Other editors have no restricted mode. There the user's choice of the action, which names the command, is the consent.
  if (window.isExtension && !window.isTrusted) return texts.installFailed(texts.needsTrust);
  const target = await findTarget(services, params, token);
  if (!target) return texts.installFailed(texts.findingGone);
  const manifests = await thread.run('listRuntimeUsers', target, { token });
  if (manifests.length === 0) return texts.installFailed(texts.runtimeUnusable);
  try {
    await installRuntime(manifests, connection.console.info.bind(connection.console));
    return null;
  } catch (error) {
    return texts.installFailed((error as Error).message);
  } finally {
    thread.invalidate('settings');
  }
}

/** For other editors. The extension shows progress, and applies the fix itself. */
async function addRuntimeAndFix(
  services: Services,
  params: FindingParams,
  token: CancellationToken,
): Promise<void> {
  const { window, workspace } = services.connection;
  const failure = await addRuntime(services, params, token);
  const action = failure === null ? await planBestAction(services, params, token) : null;
  if (action?.edit) await workspace.applyEdit({ label: action.title, edit: action.edit });
  else if (action?.command?.command === FIX_LOCKS) await fixLocksOfHelper(services, params, token);
  else window.showErrorMessage(failure ?? action?.title ?? textsIn(services.window.language).findingGone);
}

async function fixLocksOfHelper(
  services: Services,
  params: FindingParams,
  token: CancellationToken,
): Promise<void> {
  const { connection, thread, window } = services;
  const texts = textsIn(window.language);
  const target = await findTarget(services, params, token);
  const { edits = [], left = 0 } =
    (target && (await thread.run('fixLocksOfHelper', target, { token }))) ?? {};
  if (left > 0) connection.window.showInformationMessage(texts.locksLeft(left));
  else if (edits.length === 0) connection.window.showInformationMessage(texts.noSafeFix);
  // The answer comes only when the user closes the preview.
  if (edits.length > 0)
    void connection.workspace.applyEdit(
      withPreview({ title: texts.fixAll, caveats: [], edits, raceTest: null }, window),
    );
}

async function explain({ window }: Connection, { message, links }: Explanation): Promise<void> {
  const choice = await window.showInformationMessage(message, ...links.map(({ title }) => ({ title })));
  const link = links.find(({ title }) => title === choice?.title);
  if (!link) return;
  const { uri, line = 0 } = link;
  await window.showDocument({ uri, takeFocus: true, selection: Range.create(line, 0, line, 0) });
}
