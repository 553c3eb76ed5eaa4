/** The race panel. It follows its finding through edits, and shows the race ending well once the fix is applied. Without a fix, it shows the repair by hand. */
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
  type TextDocumentChangeEvent,
  type WebviewPanel,
} from 'vscode';
import { Range, type Position } from 'vscode-languageclient/node';
import {
  ANALYSED,
  FixRequest,
  RaceRequest,
  type FindingParams,
  type FixableRace,
  type PlannedRace,
  type RepairByHand,
} from '../../protocol/messages.ts';
import {
  commandLink,
  nameAmong,
  FIX_FINDING,
  LOCKPROOF,
  SHOW_RACE,
  SHOW_REPAIR,
  withoutLinks,
} from '../../protocol/names.ts';
import { hideHover, showSource } from '../fixes.ts';
import { showPlanning, showProgress } from '../progress.ts';
import type { Server } from '../server.ts';
import { renderPage, type PageContent } from './page.ts';
import { followEdit, type RepairSection } from './repair.ts';

const OPEN_STEP = `${LOCKPROOF}.openLine`;
const COPY_CODE = `${LOCKPROOF}.copyCode`;
const OPEN_RULE = `${LOCKPROOF}.openRulePage`;
const PAUSE_MS = 300;
const COPIED_MS = 3_000;

async function followLink(href: string): Promise<void> {
  const { path: command, query } = Uri.parse(href);
  if ([OPEN_STEP, FIX_FINDING, COPY_CODE, OPEN_RULE].includes(command))
    await commands.executeCommand(command, ...(JSON.parse(query) as unknown[]));
}

interface Shown {
  readonly panel: WebviewPanel;
  readonly params: FindingParams;
  /** The last race that was reported for the finding. */
  race: FixableRace;
  /** The last one that came with a fix. Its texts show whether that fix has been applied. */
  planned: FixableRace;
  /** The first one that was planned. Its first step may change or end the finding, and the user still needs the others. */
  repair: RepairByHand | undefined;
  readonly isRepairFirst: boolean;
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
  #planning: CancellationTokenSource | undefined;
  #refreshing: CancellationTokenSource | undefined;

  constructor(server: Server) {
    this.#server = server;
    this.#subscriptions = Disposable.from(
      this.#highlight,
      commands.registerCommand(SHOW_RACE, this.#show.bind(this, { isRepairFirst: false })),
      commands.registerCommand(SHOW_REPAIR, this.#show.bind(this, { isRepairFirst: true })),
      commands.registerCommand(COPY_CODE, copyCode),
      workspace.onDidChangeTextDocument(this.#followEdits.bind(this)),
      commands.registerCommand(OPEN_STEP, this.#openStep.bind(this)),
      server.onDidPlan(this.#addFix.bind(this)),
      server.onDidCheck(this.#refreshSoon.bind(this)),
    );
  }

  dispose(): void {
    this.#shown?.panel.dispose();
    this.#subscriptions.dispose();
  }

  async #show(
    { isRepairFirst }: Pick<Shown, 'isRepairFirst'>,
    uri = window.activeTextEditor?.document.uri.toString(),
    cursor: Position | undefined = window.activeTextEditor?.selection.active,
    findingId?: string,
  ): Promise<void> {
    const params = uri &&
      cursor && { textDocument: { uri }, position: { line: cursor.line, character: cursor.character } };
    const server = this.#server;
    const race =
      params &&
      (await showProgress(server, { title: l10n.t('Analysing the lock') }, (token) =>
        server.client.sendRequest(RaceRequest, { ...params, findingId }, token),
      ));
    if (race === 'cancelled') return;
    if (!params || !race) {
      const { state, reason } = server.statusOf(uri ?? '') ?? {};
      void window.showInformationMessage(
        state === 'skipped' && reason
          ? l10n.t('{0} is not checked: {1}', nameOf(uri ?? ''), withoutLinks(reason))
          : l10n.t('Put the cursor on a Lockproof finding first.'),
      );
      return;
    }
    const panel = this.#shown?.panel ?? this.#createPanel();
    const shown = {
      panel,
      race,
      planned: race,
      repair: race.repair,
      isRepairFirst,
      params: { ...params, findingId: race.findingId },
    };
    this.#shown = shown;
    this.#render(shown, describeRace(shown));
    panel.reveal(undefined, true);
    await hideHover();
    this.#planning?.cancel();
    if (race.isPlanned) return;
    // The server sends the planned race by itself, as it does for any other plan.
    const plan = (token: CancellationToken) => server.client.sendRequest(FixRequest, shown.params, token);
    await showPlanning(server, plan, (this.#planning = new CancellationTokenSource()));
  }

  #addFix({ uri, race }: PlannedRace): void {
    const shown = this.#shown;
    if (shown?.params.textDocument.uri !== uri || shown.params.findingId !== race.findingId) return;
    shown.race = shown.planned = race;
    shown.repair ??= race.repair;
    this.#render(shown, describeRace(shown));
  }

  #followEdits({ document, contentChanges }: TextDocumentChangeEvent): void {
    const shown = this.#shown;
    if (!shown?.repair) return;
    const isEdited = (uri: string): boolean => Uri.parse(uri).toString() === document.uri.toString();
    for (const change of contentChanges) shown.repair = followEdit(shown.repair, isEdited, change);
  }

  #createPanel(): WebviewPanel {
    const panel = window.createWebviewPanel(
      `${LOCKPROOF}.race`,
      'Lockproof',
      { viewColumn: ViewColumn.Beside, preserveFocus: true },
      { enableScripts: true, localResourceRoots: [] },
    );
    panel.webview.onDidReceiveMessage(followLink);
    panel.onDidDispose(() => {
      this.#shown = undefined;
      this.#planning?.cancel();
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
    const content = (await describeFixed(shown.planned)) ?? (await this.#describeCurrent(shown, token));
    if (this.#shown === shown && !token.isCancellationRequested) this.#render(shown, content);
  }

  async #describeCurrent(shown: Shown, token: CancellationToken): Promise<PageContent> {
    const race = await this.#server.client.sendRequest(RaceRequest, shown.params, token);
    if (race) return describeRace(Object.assign(shown, { race }));
    const { state, reason = '' } = this.#server.statusOf(shown.params.textDocument.uri) ?? {};
    const isChecked = state && ANALYSED.has(state);
    const heading = isChecked ? l10n.t('This finding is no longer reported') : l10n.t('Not checked');
    return { heading, summary: state ? reason : l10n.t('The file is closed.'), steps: [] };
  }

  #render({ panel, race, params, repair, isRepairFirst }: Shown, content: PageContent): void {
    panel.title = race.steps.length > 0 ? l10n.t('The race for {0}', race.key) : race.key;
    const page = { ...content, repair: repair && describeRepair(repair, isRepairFirst) };
    const pathOf = (uri: string): string => Uri.parse(uri).path;
    const paths = [params.textDocument, ...race.steps].map(({ uri }) => pathOf(uri));
    const html = renderPage(page, {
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
            : `${nameAmong(pathOf(uri), paths)}:${line}`;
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

const nameOf = (uri: string): string => posix.basename(Uri.parse(uri).path);

async function copyCode(code: string): Promise<void> {
  await env.clipboard.writeText(code);
  window.setStatusBarMessage(l10n.t('Lockproof: code copied to the clipboard'), COPIED_MS);
}

const describeRepair = (repair: RepairByHand, isFirst: boolean): RepairSection => ({
  ...repair,
  isFirst,
  texts: {
    heading: l10n.t('Repair by hand'),
    obstacle: l10n.t('This line prevents an automatic fix:'),
    topOfFile: l10n.t('At the top of the file'),
    copy: l10n.t('Copy'),
    example: l10n.t("See the rule's example"),
  },
  links: {
    open: ({ uri, line }) =>
      commandLink(OPEN_STEP, Uri.parse(uri).toString(), Range.create(line - 1, 0, line - 1, 0)),
    copy: (code) => commandLink(COPY_CODE, code),
    example: commandLink(OPEN_RULE, repair.rule),
  },
});

function describeRace({ race, repair, params: { textDocument, position, findingId } }: Shown): PageContent {
  const { steps, cost, advice, fixed, isPlanned } = race;
  // Beside a repair, only a fix that a plan has found is offered.
  const hasAction = !repair || (isPlanned && advice !== race.repair?.title);
  return {
    heading: steps.find(({ isHarm }) => isHarm)?.text ?? race.key,
    summary: cost,
    steps,
    action: hasAction
      ? {
          advice,
          canFix: !isPlanned || fixed !== null,
          href: commandLink(FIX_FINDING, textDocument.uri, position, findingId),
        }
      : undefined,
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
