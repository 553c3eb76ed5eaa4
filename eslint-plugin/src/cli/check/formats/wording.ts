/** Phrases that several output formats share. */
import {
  explainUndecided,
  languageOfFile,
  needsFrontend,
  type CommentFault,
  type Location,
  type Lock,
} from '../../../api/index.ts';
import { formatCommand } from '../../shared/invocation.ts';
import { relativePath } from '../../shared/paths.ts';
import { singleLine, wrapped } from '../../shared/terminal.ts';
import { ruleName, type ReportedFinding } from '../result.ts';
import type { Run } from '../run.ts';

export interface Position {
  readonly path: string;
  readonly line?: number | null;
  readonly column?: number;
}

/** GitHub Actions would run a line that starts with `::` as a command. */
export const formatPosition = ({ path, line, column }: Position): string =>
  [singleLine(relativePath(path)).replace(/^(?=\s*::)/, './') || '.', line, column].filter(Boolean).join(':');

const MAX_NAMED_FILES = 6;

/** Such as `lock.js:7, 17; jobs.js:40`. */
export function formatPlaces(places: readonly Location[]): string {
  const files = [...Map.groupBy(places, ({ path }) => path)].map(([path, inFile]) => {
    const lines = [...new Set(inFile.map(({ line }) => line))].sort((a, b) => a - b);
    return `${formatPosition({ path })}:${lines.join(', ')}`;
  });
  return [...files.slice(0, MAX_NAMED_FILES), ...(files.length > MAX_NAMED_FILES ? ['…'] : [])].join('; ');
}

export const paragraph = (text: string, { terminal }: Run): string => wrapped(text, '  ', terminal.width);

export const nameLock = ({ keyPattern, key }: Lock): string => (keyPattern ?? key).replace(/\s+/g, ' ');

export const locateLock = ({ uses, gaps }: Lock): Location | undefined => uses[0] ?? gaps[0];

export function formatExplainCommand(finding: ReportedFinding): string {
  const language = languageOfFile(finding.path);
  return formatCommand('explain', ruleName(finding), ...(needsFrontend(language) ? [language] : []));
}

/** The automatic fix and, unless it is safe, where to read more, on one line. */
export function describeNextStep(finding: ReportedFinding, run: Run): string {
  const { fix } = finding;
  const { next } = run.texts.check;
  if (fix?.kind === 'safe') return run.options.fix === 'write' ? next.notApplied : next.fix;
  const command = formatExplainCommand(finding);
  return fix?.kind === 'unsafe' ? next.withHelp(next.unsafeFix(fix.title), command) : command;
}

export const describeSettling = (lock: Lock, { analyzer }: Run): string =>
  explainUndecided(lock, analyzer.setup.language).action;

/** With the lock's name. */
export const describeDoubt = (lock: Lock, run: Run): string =>
  (lock.keyPattern === null ? '' : `\`${nameLock(lock)}\`${run.texts.check.colon}`) + explainDoubt(lock, run);

/** Names a position only if it is not the lock's own, which each format prints beside this sentence. */
export function explainDoubt(lock: Lock, { analyzer, texts: { check } }: Run): string {
  const { reason, place } = explainUndecided(lock, analyzer.setup.language);
  const own = locateLock(lock);
  const isElsewhere = place && (!own || formatPosition(place) !== formatPosition(own));
  return check.sentence(isElsewhere ? check.withNote(reason, formatPosition(place)) : reason);
}

export const describeCommentFault = ({ kind, rule }: CommentFault, { texts: { check } }: Run): string =>
  kind === 'unused'
    ? check.commentFaults.unused(rule)
    : check.commentFaults.unknownRule(singleLine(rule ?? ''), formatCommand('explain'));
