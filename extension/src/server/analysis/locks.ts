/** The `Lock` records of the scanned files, for the "Redis Locks" view. */
import { basename } from 'node:path';
import {
  explainUndecided,
  groupDefects,
  overlaps,
  type Basis,
  type Defect,
  type FileSummary,
  type Finding,
  type Gap,
  type Lock,
  type ObligationRow,
} from 'eslint-plugin-lockproof/project';
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import type { AnnotateParams, LockEntry, MainFinding, Note, Problem } from '../../protocol/messages.ts';
import { isUntitled } from '../folders.ts';
import { annotate } from './comments.ts';
import { findingsOn, findMostSevere, listSuppressed, withLevel } from './lock-findings.ts';
import { formatMessage, toPlainText } from './messages.ts';
import type { Context, Projects } from './projects.ts';
import type { Target, Targets } from './types.ts';

const VERDICT_ORDER = { wrong: 0, warning: 1, undecided: 2, suppressed: 3, pass: 4 };

interface Joined {
  readonly locks: readonly Lock[];
  readonly context: Context;
}

/** One key is one lock, even if its files are in folders with different settings. An untitled document has locks of its own. */
async function joinLocks(projects: Projects, { targets }: Targets): Promise<Joined[]> {
  const saved = targets.filter(({ path }) => !isUntitled(path));
  const joined = saved[0] ? [await joinInProject(projects, saved, saved[0])] : [];
  for (const target of targets.filter(({ path }) => isUntitled(path))) {
    const { locks, context } = await joinInProject(projects, [target], target);
    joined.push({ locks: locks.map((lock) => ({ ...lock, id: `${target.path} ${lock.id}` })), context });
  }
  return joined;
}

async function joinInProject(projects: Projects, targets: readonly Target[], first: Target): Promise<Joined> {
  const summaries: FileSummary[] = [];
  for (const { scope, path } of targets) {
    const { project, options } = projects.open(scope);
    summaries.push(await project.summarize(path, options));
  }
  const context = projects.open(first.scope);
  return { locks: await context.project.locks(summaries, context.options), context };
}

export async function listLocks(projects: Projects, targets: Targets): Promise<LockEntry[]> {
  return (await joinLocks(projects, targets))
    .flatMap(describeLocks)
    .sort((a, b) => VERDICT_ORDER[a.verdict] - VERDICT_ORDER[b.verdict] || a.label.localeCompare(b.label));
}

function describeLocks({ locks, context }: Joined): LockEntry[] {
  const findings = new Map(locks.flatMap((lock) => lock.findings.map((finding) => [idOf(finding), finding])));
  const shared = groupDefects([...findings.values()], locks).filter(
    (defect) => defect.callers.length > 0 && defect.locks.length > 1,
  );
  return locks.map((lock) => {
    const levelled = lock.findings.map((finding) => withLevel(finding, context.scope));
    return describeLock(context, { ...lock, findings: levelled }, shared);
  });
}

const idOf = ({ path, range, messageId }: Finding): string => `${path}:${range[0]} ${messageId}`;

const isPartOf = (defect: Defect | undefined, finding: Finding): boolean =>
  !!defect?.findings.some((each) => idOf(each) === idOf(finding));

/** @param shared the defects of helpers that several locks go through */
function describeLock({ scope, sources, texts }: Context, lock: Lock, shared: readonly Defect[]): LockEntry {
  const { id, confidence, lifetime, ttlMs, findings } = lock;
  const toProblem = (finding: Finding): Problem => ({
    ...sources.locate(finding),
    severity: finding.severity,
    message: formatMessage(finding, texts),
  });
  const toNote = (entry: Pick<Gap, 'message' | 'path' | 'range'>): Note => ({
    ...sources.locate(entry),
    message: toPlainText(entry.message),
  });
  const toBasis = (entry: Basis) => ({ ...toNote(entry), isAssumption: entry.isAssumption });
  const toObligation = ({ name, title, status, remedy, basis, gaps }: ObligationRow) => ({
    name,
    title,
    status:
      status === 'assumed' && basis.some(({ kind }) => kind === 'accepted')
        ? ('suppressed' as const)
        : status,
    remedy: remedy && gaps.length > 0 ? toPlainText(remedy) : null,
    notes:
      status === 'notShown'
        ? gaps.map((gap) => ({ ...toNote(gap), isAssumption: false }))
        : basis.map(toBasis),
  });
  const main = findMostSevere(findings);
  const toMainFinding = (finding: Finding): MainFinding => ({
    ...toProblem(finding),
    hasRace: finding.race !== null,
  });
  const defect = shared.find((each) =>
    findings.some((finding) => finding.severity === main?.severity && isPartOf(each, finding)),
  );
  const cause = defect?.findings[0];
  const suppressed = listSuppressed(lock, texts).map(toNote);
  const verdict = chooseVerdict(lock, main, suppressed);
  return {
    id,
    label: chooseLabel(lock),
    verdict,
    confidence,
    lifetime,
    ttlMs,
    evidence: lock.evidence.map(({ message }) => toPlainText(message)),
    uses: lock.uses.map((use) => ({
      ...sources.locate(use),
      role: use.role,
      problems: findingsOn(use, lock).map(toProblem),
    })),
    otherFindings: findings
      .filter((finding) => !isPartOf(defect, finding) && !lock.uses.some((use) => overlaps(use, finding)))
      .map(toProblem),
    mainFinding: main ? toMainFinding(main) : null,
    helperDefect: cause
      ? { ...toMainFinding(cause), id: idOf(cause), label: cause.within ?? basename(cause.path) }
      : null,
    obligations: main || confidence === 'undecided' ? [] : lock.obligations.map(toObligation),
    basis: (verdict === 'pass' ? lock.basis : []).map(toBasis),
    suppressed,
    gaps: lock.gaps.map(toNote),
    advice: verdict === 'undecided' ? toPlainText(explainUndecided(lock, scope.language).action) : null,
  };
}

function chooseVerdict(
  { verdict }: Lock,
  main: Finding | undefined,
  suppressed: readonly Note[],
): LockEntry['verdict'] {
  if (main?.severity === 'warning') return 'warning';
  return verdict === 'pass' && suppressed.length > 0 ? 'suppressed' : verdict;
}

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
  const isChosen = ({ id }: Lock): boolean => id === params.lockId;
  const joined = (await joinLocks(projects, params)).find(({ locks }) => locks.some(isChosen));
  const uses = joined?.locks.find(isChosen)?.uses;
  if (!joined || !uses) return [];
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
