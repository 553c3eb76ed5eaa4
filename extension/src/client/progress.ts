/** Shows a notification with Cancel for a request that turns out to take long. */
import { setTimeout as delay } from 'node:timers/promises';
import { CancellationTokenSource, l10n, ProgressLocation, window, type CancellationToken } from 'vscode';
import type { Work } from '../protocol/messages.ts';
import { withoutLinks } from '../protocol/names.ts';
import type { Server } from './server.ts';

/** A quicker answer needs no notification, which would only flicker. */
const QUIET_MS = 400;

interface ProgressOptions {
  readonly title: string;
  /** Shows the server's reports on this kind of work. */
  readonly work?: Work;
  /** Lets the caller cancel too. */
  readonly source?: CancellationTokenSource;
}

export async function showProgress<Result>(
  server: Server,
  { title, work, source = new CancellationTokenSource() }: ProgressOptions,
  request: (token: CancellationToken) => Promise<Result>,
): Promise<Result | 'cancelled'> {
  let message = '';
  let show: (() => void) | undefined;
  const listener = server.onDidProgress((report) => {
    if (report.work !== work) return;
    message = withoutLinks(report.message);
    show?.();
  });
  const result = request(source.token).catch((error: unknown) => {
    if (source.token.isCancellationRequested) return 'cancelled' as const;
    throw error;
  });
  try {
    if (await Promise.race([result.then(() => true), delay(QUIET_MS, false)])) return await result;
    const options = { location: ProgressLocation.Notification, title, cancellable: true };
    return await window.withProgress(options, (progress, token) => {
      token.onCancellationRequested(() => {
        source.cancel();
      });
      show = () => {
        progress.report({ message });
      };
      show();
      return result;
    });
  } finally {
    listener.dispose();
  }
}

/** A plan that ends just after Cancel counts as cancelled, so that its edit is not applied. */
export async function showPlanning<Result>(
  server: Server,
  plan: (token: CancellationToken) => Promise<Result>,
  source = new CancellationTokenSource(),
): Promise<Result | 'cancelled'> {
  const result = await showProgress(
    server,
    { title: l10n.t('Planning the fixes'), work: 'plan', source },
    plan,
  );
  return source.token.isCancellationRequested ? 'cancelled' : result;
}
