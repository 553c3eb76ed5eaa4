/** The `Lock` records of the scanned files, for the "Redis Locks" view. */
import { basename } from 'node:path';
import type { FileSummary, Lock, Use } from 'eslint-plugin-lockproof/project';
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import type { AnnotateParams, LockEntry } from '../../protocol/messages.js';
import { annotate } from './comments.js';
import { formatMessage, toPlainText } from './messages.js';
import type { Context, Projects } from './projects.js';
import type { Span } from './sources.js';
import type { Target } from './types.js';

const VERDICT_ORDER = { wrong: 0, undecided: 1, suppressed: 2, pass: 3 };

interface Targets {
  readonly targets: readonly Target[];
}

interface Joined {
  readonly lock: Lock;
  readonly context: Context;
}

/** One key is one lock, even if its files are in folders with different settings. */
async function joinLocks(projects: Projects, { targets }: Targets): Promise<Joined[]> {
  const summaries: FileSummary[] = [];
  for (const { scope, path } of targets) {
    const { project, options } = projects.open(scope);
    summaries.push(await project.summarize(path, options));
  }
  if (!targets[0]) return [];
  const context = projects.open(targets[0].scope);
  return (await context.project.locks(summaries, context.options)).map((lock) => ({ lock, context }));
}

export async function listLocks(projects: Projects, targets: Targets): Promise<LockEntry[]> {
  return (await joinLocks(projects, targets))
    .map(describeLock)
    .sort((a, b) => VERDICT_ORDER[a.verdict] - VERDICT_ORDER[b.verdict] || a.label.localeCompare(b.label));
}

function describeLock({ lock, context: { sources, scope } }: Joined): LockEntry {
  const { id, confidence, ttlMs, findings } = lock;
  const listProblems = (use: Use): string[] =>
    findings
      .filter((finding) => [use, ...use.callStack].some((call) => overlaps(call, finding)))
      .map((finding) => formatMessage(finding, scope.language));
  return {
    id,
    label: chooseLabel(lock),
    verdict: lock.verdict === 'pass' && lock.suppressed.length > 0 ? 'suppressed' : lock.verdict,
    confidence,
    ttlMs,
    evidence: lock.evidence.map(({ message }) => toPlainText(message)),
    uses: lock.uses.map((use) => ({ ...sources.locate(use), role: use.role, problems: listProblems(use) })),
    otherFindings: findings
      .filter((finding) => !lock.uses.some((use) => overlaps(use, finding)))
      .map((finding) => ({ ...sources.locate(finding), message: formatMessage(finding, scope.language) })),
    gaps: lock.gaps.map((gap) => ({ ...sources.locate(gap), message: toPlainText(gap.message) })),
  };
}

const overlaps = (a: Span, b: Span): boolean =>
  a.path === b.path && a.range[0] < b.range[1] && b.range[0] < a.range[1];

/** A key without a literal part is usually a parameter called `key`, so its function says more. */
function chooseLabel({ keyPattern, key, uses: [first] }: Lock): string {
  if (keyPattern?.trim() || !first) return keyPattern ?? key;
  return first.within ? `${first.within}(${key})` : `${key} ${basename(first.path)}:${first.line}`.trim();
}

/** Annotates each acquire of a lock or, if it has none, each of its commands. */
export async function annotateLock(
  projects: Projects,
  params: AnnotateParams & Targets,
): Promise<TextDocumentEdit[]> {
  const joined = (await joinLocks(projects, params)).find(({ lock }) => lock.id === params.lockId);
  if (!joined) return [];
  const { uses } = joined.lock;
  const { sources } = joined.context;
  const acquires = uses.filter(({ role }) => role === 'acquire');
  const sites = acquires.length > 0 ? acquires : uses;
  return [...new Set(sites.map(({ path }) => path))].flatMap((path) => {
    const byLine = new Map(sites.filter((use) => use.path === path).map((use) => [use.line, use]));
    const edits = [...byLine.values()].flatMap(
      (use) => annotate(sources.textOf(path), use, params.annotation) ?? [],
    );
    return edits.length > 0 ? [sources.toEdit(path, edits)] : [];
  });
}
