/** Lints files from disk behind whatever somebody types, and tells of them in their order. */
import { readFile, stat } from 'node:fs/promises';
import { extname } from 'node:path';
import { withRanges } from 'eslint-plugin-lockproof/map';
import type { CancellationToken } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { LANGUAGES } from '../protocol/languages.js';
import type { ScannedFile, ScanPart, ScanResult } from '../protocol/messages.js';
import { rangeOf, toDiagnostic } from './answers/diagnostics.js';
import { pathOf, placeOf } from './folders.js';
import type { LinterThread } from './linter/thread.js';
import type { LockFiles } from './lock-files.js';
import { decide, type Workspace } from './workspace.js';

/** Files that are read at the same time. */
const AT_ONCE = 16;
/** How often the editor hears of the progress, in milliseconds. */
const PART_MS = 100;

/**
 * @param files gets what each file does with locks
 * @param uris files on disk; those that are gone are forgotten
 * @param send gets the findings while the scan goes on, and the rest at its end
 * @returns also when cancelled, with what was found until then
 */
export async function scan(
  linter: Pick<LinterThread, 'scan'>,
  workspace: Workspace,
  files: LockFiles,
  uris: readonly string[],
  token: CancellationToken,
  send: (part: ScanPart) => void,
): Promise<ScanResult> {
  const started = performance.now();
  let looked = 0;
  const counts = new Map<string, number>();
  let results: ScannedFile[] = [];
  let sent = started;
  const flush = () => {
    send({ looked, results });
    results = [];
    sent = performance.now();
  };
  const lint = inTurn(linter, token);
  const keep = (file: ScannedFile): void => {
    counts.set(file.uri, file.diagnostics.length);
    if (file.diagnostics.length > 0 || file.locks) results.push(file);
    if (performance.now() - sent > PART_MS) flush();
  };
  for await (const file of ahead(uris, (uri) => lintFile(lint, workspace, files, uri))) {
    if (token.isCancellationRequested) break;
    looked++;
    files.keep(file.uri, file.locks);
    keep(file);
  }
  // Only now is it known which files share their locks.
  for await (const file of ahead(files.outdated(), (uri) => lintFile(lint, workspace, files, uri))) {
    if (token.isCancellationRequested) break;
    keep(file);
  }
  flush();
  const found = [...counts.values()].filter((count) => count > 0);
  const findings = found.reduce((sum, count) => sum + count, 0);
  const ms = performance.now() - started;
  return { looked, files: found.length, findings, ms, cancelled: looked < uris.length };
}

/** Begins with the next files while one is waited for, and answers in the order of the files. */
async function* ahead(
  uris: readonly string[],
  begin: (uri: string) => Promise<ScannedFile>,
): AsyncGenerator<ScannedFile> {
  const begun: Promise<ScannedFile>[] = [];
  for (const uri of uris) {
    const first = begun.length === AT_ONCE ? begun.shift() : undefined;
    if (first) yield first;
    begun.push(begin(uri));
  }
  yield* begun;
}

type Lint = LinterThread['scan'];

/** One text after the other: a scan that is cancelled leaves none behind in the linter. */
function inTurn(linter: Pick<LinterThread, 'scan'>, token: CancellationToken): Lint {
  let last: Promise<unknown> = Promise.resolve();
  return (input) => {
    const scanned = last.then(() => (token.isCancellationRequested ? null : linter.scan(input)));
    last = scanned.catch(() => undefined);
    return scanned;
  };
}

/** Nothing also for files that can't be read or linted: a scan is no place for their errors. */
async function lintFile(
  lint: Lint,
  workspace: Workspace,
  files: LockFiles,
  uri: string,
): Promise<ScannedFile> {
  const nothing = { uri, diagnostics: [], locks: null };
  const elsewhere = files.tell(uri);
  const path = pathOf(uri);
  const languageId = LANGUAGES[extname(path ?? '').slice(1)];
  if (!path || !languageId) return nothing;
  try {
    const { maxFileSizeKb } = await workspace.settingsOf(placeOf(uri, languageId, workspace.folders).folder);
    if ((await stat(path)).size > maxFileSizeKb * 1024) return nothing;
    const text = await readFile(path, 'utf8');
    const decision = await decide(workspace, { uri, languageId, text });
    if (decision.kind !== 'lint') return nothing;
    const scanned = await lint({ ...decision.input, elsewhere });
    if (!scanned) return nothing;
    const document = TextDocument.create(uri, languageId, 0, text);
    return {
      uri,
      diagnostics: files
        .withOthers(uri, scanned.findings)
        .map((finding) => toDiagnostic(document, finding, workspace.language)),
      locks: scanned.locks && withRanges(scanned.locks, (span) => rangeOf(document, span)),
    };
  } catch {
    return nothing;
  }
}
