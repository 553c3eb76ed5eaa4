/** Tells the user what is going on: messages with links, and the progress of long work. */
import {
  CancellationTokenSource,
  MessageType,
  Range,
  ShowMessageRequest,
  type CancellationToken,
  type Connection,
} from 'vscode-languageserver/node';
import { ProgressNotification, type Work } from '../protocol/messages.ts';
import { withoutLinks } from '../protocol/names.ts';
import type { Explanation } from './analysis/types.ts';
import type { Window } from './window.ts';

export interface Running {
  readonly token: CancellationToken;
  readonly report: (message: string) => void;
}

/** Does not wait for the user's choice, which may never come. */
export function showMessage(
  connection: Connection,
  { message, links, isWarning }: Omit<Explanation, 'title'>,
): void {
  const type = isWarning ? MessageType.Warning : MessageType.Info;
  const actions = [...new Set(links.map(({ title }) => title))].map((title) => ({ title }));
  void connection
    .sendRequest(ShowMessageRequest.type, { type, message: withoutLinks(message), actions })
    .then(async (choice) => {
      const link = links.find(({ title }) => title === choice?.title);
      if (!link) return;
      const { uri, line = 0 } = link;
      await connection.window.showDocument({
        uri,
        takeFocus: true,
        selection: Range.create(line, 0, line, 0),
      });
    })
    .catch(() => undefined);
}

/** The extension shows the progress of its own requests and cancels them. Other editors get the protocol's progress. */
export async function withProgress<Result>(
  { connection, isExtension, texts }: Window,
  work: Work,
  token: CancellationToken,
  run: (running: Running) => Promise<Result>,
): Promise<Result> {
  if (isExtension)
    return run({
      token,
      report: (message) => void connection.sendNotification(ProgressNotification, { work, message }),
    });
  const progress = await connection.window.createWorkDoneProgress();
  const source = new CancellationTokenSource();
  for (const each of [token, progress.token])
    each.onCancellationRequested(() => {
      source.cancel();
    });
  progress.begin(texts.work[work], undefined, undefined, true);
  try {
    return await run({ token: source.token, report: progress.report.bind(progress) });
  } finally {
    progress.done();
  }
}
