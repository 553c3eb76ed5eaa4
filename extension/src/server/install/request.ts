/** The action that adds the runtime: its checks, its progress, and what the user is told afterwards. */
import type { CancellationToken } from 'vscode-languageserver/node';
import { SaveRequest, type FindingParams } from '../../protocol/messages.ts';
import { isCancellation } from '../analysis/thread.ts';
import { selectFinding } from '../answers/diagnostics.ts';
import { explainUnparsed } from '../answers/explanations.ts';
import { Changes, findInstallObstacle, relativePath } from '../cli.ts';
import { folderOf, uriOf } from '../folders.ts';
import { showMessage, withProgress, type Running } from '../notices.ts';
import { reportOf, type Session } from '../session.ts';
import { linkToFile, listFollowUps } from './follow-ups.ts';
import { installRuntime, type Vendored } from './install.ts';

/** The failure of one install would take back the dependency that another has added. */
let isInstalling = false;

/** @returns why it failed, or null */
export async function addRuntime(
  session: Session,
  params: FindingParams,
  token: CancellationToken,
): Promise<string | null> {
  const { window } = session;
  const texts = window.texts.install;
  // Other editors have no restricted mode. There the user's choice of the action, which names the command, is the consent.
  if (window.isExtension && !window.isTrusted) return texts.failed(texts.needsTrust);
  if (isInstalling) return texts.failed(texts.isRunning);
  isInstalling = true;
  try {
    await withProgress(window, 'install', token, async (running) => {
      running.report(texts.checking);
      await installInto(session, await findManifests(session, params, running.token), running);
    });
    return null;
  } catch (error) {
    return texts.failed(isCancellation(error) ? texts.cancelled : (error as Error).message);
  } finally {
    isInstalling = false;
  }
}

/** @throws why the runtime cannot be installed */
async function findManifests(
  session: Session,
  params: FindingParams,
  token: CancellationToken,
): Promise<string[]> {
  const { texts } = session.window;
  const { findings, target, unparsed } = await reportOf(session, params.textDocument.uri, token);
  if (unparsed) throw new Error(explainUnparsed([unparsed], texts).message);
  const finding = selectFinding(findings, params);
  if (!target || !finding) throw new Error(texts.findingGone);
  const users = await session.threads.run(
    'listRuntimeUsers',
    { ...target, findingId: finding.id },
    { token },
  );
  if (users.manifests.length === 0)
    throw new Error(
      users.unparsed.length > 0 ? explainUnparsed(users.unparsed, texts).message : texts.install.unusable,
    );
  if (!(await save(session, users.manifests))) throw new Error(texts.install.unsaved);
  for (const manifest of users.manifests) {
    const obstacle = findInstallObstacle(manifest);
    if (obstacle) throw new Error(texts.install.obstacles[obstacle](nameOf(session, manifest)));
  }
  return users.manifests;
}

/** @throws the cause of a failure, after our changes have been taken back */
async function installInto(session: Session, manifests: readonly string[], running: Running): Promise<void> {
  const { connection, threads, window } = session;
  const texts = window.texts.install;
  const changes = new Changes(texts);
  const undo = (): string[] => changes.undo();
  const cancellation = new AbortController();
  running.token.onCancellationRequested(() => {
    cancellation.abort();
  });
  const onLine = (line: string): void => {
    connection.console.info(line);
    running.report(line);
  };
  let vendored: Vendored[];
  // The window may be closed during the install.
  process.once('exit', undo);
  try {
    vendored = await installRuntime(manifests, { changes, texts, signal: cancellation.signal, onLine });
  } catch (error) {
    await save(session, manifests);
    const stuck = undo().map((path) => nameOf(session, path));
    if (stuck.length === 0) throw error;
    throw new Error(texts.notRestored((error as Error).message, stuck.join(', ')), { cause: error });
  } finally {
    process.off('exit', undo);
    threads.invalidate('settings');
  }
  // The install has succeeded, whatever becomes of the advice.
  await announce(session, changes.listFiles(), vendored).catch((error: unknown) => {
    connection.console.error(String(error));
  });
}

async function announce(
  session: Session,
  files: readonly string[],
  vendored: readonly Vendored[],
): Promise<void> {
  const { connection, window } = session;
  const name = (path: string): string => nameOf(session, path);
  const links = files.filter((path) => path.endsWith('package.json')).map((path) => linkToFile(path, window));
  showMessage(connection, { message: window.texts.install.installed(files.map(name)), links });
  for (const tarball of vendored)
    for (const followUp of await listFollowUps(tarball, window, name)) {
      connection.console.warn(followUp.message);
      showMessage(connection, { ...followUp, isWarning: true });
    }
}

/** Writing a file below unsaved edits would make their next save a conflict. Other editors have no such request. */
async function save({ connection, window }: Session, paths: readonly string[]): Promise<boolean> {
  if (!window.isExtension) return true;
  const uris = paths.map((path) => uriOf(path, window.folders));
  return (await connection.sendRequest(SaveRequest, { uris }).catch(() => null)) !== false;
}

function nameOf({ window }: Session, path: string): string {
  const folder = folderOf(path, window.folders);
  return folder ? relativePath(path, folder.path) : path;
}
