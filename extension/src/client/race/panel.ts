/** The race panel. It follows its finding through edits, and shows the race ending well once the fix is applied. */
import { posix } from 'node:path';
import {
  CancellationTokenSource,
  commands,
  Disposable,
  env,
  l10n,
  ThemeColor,
  Uri,
  ViewColumn,
  window,
  workspace,
  type CancellationToken,
  type WebviewPanel,
} from 'vscode';
import type { Position, Range } from 'vscode-languageclient';
import { RaceRequest, type FindingParams, type FixableRace } from '../../protocol/messages.js';
import { commandLink, FIX_FINDING, LOCKPROOF, SHOW_RACE } from '../../protocol/names.js';
import { hideHover, showSource } from '../fixes.js';
import type { Server } from '../server.js';
import { renderPage, type PageContent } from './page.js';

const OPEN_STEP = `${LOCKPROOF}.openLine`;
const PAUSE_MS = 300;

interface Shown {
  readonly panel: WebviewPanel;
  readonly params: FindingParams;
  /** The last race that was reported for the finding. */
  race: FixableRace;
}

export class RacePanel implements Disposable {
  readonly #server: Server;
  readonly #subscriptions: Disposable;
  readonly #nonce = crypto.randomUUID();
  readonly #highlight = window.createTextEditorDecorationType({
    isWholeLine: true,
    backgroundColor: new ThemeColor('editor.findMatchHighlightBackground'),
  });
  #shown: Shown | undefined;
  #timer: NodeJS.Timeout | undefined;
  #refreshing: CancellationTokenSource | undefined;

  constructor(server: Server) {
    this.#server = server;
    this.#subscriptions = Disposable.from(
      this.#highlight,
      commands.registerCommand(SHOW_RACE, this.#show.bind(this)),
      commands.registerCommand(OPEN_STEP, this.#openStep.bind(this)),
      server.onDidCheck(this.#refreshSoon.bind(this)),
    );
  }

  dispose(): void {
    this.#shown?.panel.dispose();
    this.#subscriptions.dispose();
  }

  async #show(
    uri = window.activeTextEditor?.document.uri.toString(),
    cursor: Position | undefined = window.activeTextEditor?.selection.active,
    findingId?: string,
  ): Promise<void> {
    const params = uri &&
      cursor && { textDocument: { uri }, position: { line: cursor.line, character: cursor.character } };
    const race =
      params && (await this.#server.client.sendRequest(RaceRequest.type, { ...params, findingId }));
    if (!params || !race) {
      void window.showInformationMessage(l10n.t('Put the cursor on a Lockproof finding first.'));
      return;
    }
    const panel = this.#shown?.panel ?? this.#createPanel();
    this.#shown = { panel, race, params: { ...params, findingId: race.findingId } };
    this.#render(this.#shown, describeRace(this.#shown));
    panel.reveal(undefined, true);
    await hideHover();
  }

  #createPanel(): WebviewPanel {
    const panel = window.createWebviewPanel(
      `${LOCKPROOF}.race`,
      'Lockproof',
      { viewColumn: ViewColumn.Beside, preserveFocus: true },
      { enableCommandUris: [OPEN_STEP, FIX_FINDING], localResourceRoots: [] },
    );
    panel.onDidDispose(() => {
      this.#shown = undefined;
      this.#clearHighlight();
    });
    return panel;
  }

  #refreshSoon(): void {
    clearTimeout(this.#timer);
    this.#refreshing?.cancel();
    // A request fails only if it was cancelled or the server has ended, and the next status starts another.
    this.#timer = setTimeout(() => void this.#refresh().catch(() => undefined), PAUSE_MS);
  }

  async #refresh(): Promise<void> {
    const shown = this.#shown;
    if (!shown) return;
    const { token } = (this.#refreshing = new CancellationTokenSource());
    const content = (await describeFixed(shown.race)) ?? (await this.#describeCurrent(shown, token));
    if (this.#shown === shown && !token.isCancellationRequested) this.#render(shown, content);
  }

  async #describeCurrent(shown: Shown, token: CancellationToken): Promise<PageContent> {
    const race = await this.#server.client.sendRequest(RaceRequest.type, shown.params, token);
    if (race) return describeRace(Object.assign(shown, { race }));
    const { state, reason = '' } = this.#server.statusOf(shown.params.textDocument.uri) ?? {};
    return state === 'clean' || state === 'findings' || state === 'inconclusive'
      ? { heading: l10n.t('This finding is no longer reported'), summary: reason, steps: [] }
      : {
          heading: l10n.t('Not checked'),
          summary: state ? reason : l10n.t('The file is closed.'),
          steps: [],
        };
  }

  #render({ panel, race, params }: Shown, content: PageContent): void {
    panel.title = l10n.t('The race for {0}', race.key);
    const html = renderPage(content, {
      language: env.language,
      nonce: this.#nonce,
      title: panel.title,
      texts: {
        request: (who) => l10n.t('Request {0}', who),
        lock: l10n.t('Lock'),
        fix: l10n.t('Fix'),
        holds: (who) => l10n.t('{0} holds the lock', who),
        isFree: l10n.t('The lock is free'),
      },
      linkTo: (uri, range) => {
        const line = range.start.line + 1;
        const label =
          uri === params.textDocument.uri
            ? l10n.t('line {0}', line)
            : `${posix.basename(Uri.parse(uri).path)}:${line}`;
        return { label, href: commandLink(OPEN_STEP, Uri.parse(uri).toString(), range) };
      },
    });
    if (html === panel.webview.html) return;
    panel.webview.html = html;
    this.#clearHighlight();
  }

  async #openStep(uri: string, lines: Range): Promise<void> {
    const range = this.#server.client.protocol2CodeConverter.asRange(lines);
    this.#clearHighlight();
    // A preview tab would be replaced by the step's file, and its document closed.
    const own = this.#shown?.params.textDocument.uri;
    if (own !== undefined && own !== uri) await showSource(own);
    (await showSource(uri, range)).setDecorations(this.#highlight, [range]);
  }

  #clearHighlight(): void {
    for (const editor of window.visibleTextEditors) editor.setDecorations(this.#highlight, []);
  }
}

function describeRace({ race, params: { textDocument, position, findingId } }: Shown): PageContent {
  const { steps, cost, advice, fixed } = race;
  return {
    heading: steps.find(({ isHarm }) => isHarm)?.text ?? race.key,
    summary: cost,
    steps,
    action: {
      advice,
      canFix: fixed !== null,
      href: commandLink(FIX_FINDING, textDocument.uri, position, findingId),
    },
  };
}

/** Null unless the documents hold exactly the code that the verifier has replayed. */
async function describeFixed({ fixed, advice }: FixableRace): Promise<PageContent | null> {
  if (!fixed) return null;
  for (const [uri, text] of Object.entries(fixed.texts)) {
    const document = await Promise.resolve(workspace.openTextDocument(Uri.parse(uri))).catch(() => null);
    if (document?.getText().replaceAll('\r', '') !== text.replaceAll('\r', '')) return null;
  }
  const { steps = [], cost = advice } = fixed.race ?? {};
  const heading = fixed.race ? l10n.t('Fixed: B keeps its lock') : l10n.t('Fixed');
  return { heading, summary: cost, steps };
}
