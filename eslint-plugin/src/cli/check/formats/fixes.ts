/** What `--fix` changed, or would change. */
import { formatCommand } from '../../shared/invocation.ts';
import { unifiedDiff } from '../../lines.ts';
import { relativePath } from '../../shared/paths.ts';
import { singleLine, wrapped, type Style } from '../../shared/terminal.ts';
import { findingId, ruleName, type FixPlan } from '../result.ts';
import type { Run } from '../run.ts';
import { formatPosition, nameLock } from './wording.ts';

const RENEWAL_RULE = 'require-renewal';
const DIFF_STYLES: Readonly<Record<string, Style>> = { '+': 'green', '-': 'red', '@': 'cyan' };

export function listDiffs({ sources, manifests }: FixPlan): { file: string; diff: string }[] {
  return [...sources, ...manifests].map(({ path, before, after }) => {
    const file = relativePath(path);
    return { file, diff: unifiedDiff(file, Buffer.from(before).toString(), Buffer.from(after).toString()) };
  });
}

export function printFixes(plan: FixPlan, run: Run): void {
  const {
    terminal,
    options,
    texts: { check },
  } = run;
  const { fixes, sources, manifests, install } = plan;
  // A patch shows its safe fixes itself.
  const named = fixes.filter(
    ({ kind, notes }) => options.fix === 'write' || kind === 'unsafe' || notes.length > 0,
  );
  // The steps that fix one lock are one line.
  for (const steps of Map.groupBy(
    named,
    (fix) => `${fix.kind} ${fix.keyPattern ?? formatPosition(fix)}`,
  ).values()) {
    const [first] = steps;
    const titles = [...new Set(steps.map(({ title }) => title))].join(check.semicolon);
    const lock = first.keyPattern ? `\`${singleLine(first.keyPattern)}\`${check.colon}` : '';
    terminal.say(`${formatPosition(first)}  ${check.fixKinds[first.kind]}  ${lock}${titles}`);
    for (const text of new Set(steps.flatMap(({ changes, notes }) => [...changes, ...notes])))
      terminal.say(wrapped(`! ${text}`, '  ', terminal.width));
  }
  if (options.fix === 'preview') {
    const diffs = listDiffs(plan).map(({ diff }) => diff);
    const patch = diffs
      .join('')
      .replace(/^[-+@].*/gm, (line) => terminal.styled(DIFF_STYLES[line.charAt(0)] ?? 'reset', line));
    terminal.say(patch + check.notWritten(diffs.length));
    return;
  }
  if (sources.length > 0) terminal.say(wrapped(check.fixed(sources.map(formatPosition)), '', terminal.width));
  if (sources.length > 0 && !options.rules && !fixes.some((fix) => ruleName(fix) === RENEWAL_RULE))
    terminal.say(check.needsRenewal(formatCommand('explain', RENEWAL_RULE)));
  printLeft(run);
  if (install !== null) terminal.say(check.runtimeAdded(manifests.map(formatPosition), install));
}

const MAX_NAMED_LOCKS = 5;

/** Names the locks that are still wrong. Their findings may have scrolled away, or a baseline may hide them. */
function printLeft({ result: { locks, findings, baseline }, terminal, texts: { check } }: Run): void {
  const reported = new Set(findings.map(findingId));
  const left = locks.flatMap((lock) => {
    const accepted = baseline ? (lock.findings.find(({ cause }) => cause) ?? lock.findings[0]) : undefined;
    const finding = lock.findings.find((each) => reported.has(findingId(each))) ?? accepted;
    if (!finding) return [];
    // A helper's finding may know a pattern that the record of its caller lacks.
    const name = nameLock({ ...lock, keyPattern: lock.keyPattern ?? finding.keyPattern });
    return check.withNote(`\`${name}\``, formatPosition({ path: finding.path, line: finding.line }));
  });
  if (left.length > 0)
    terminal.say(wrapped(check.left(left.slice(0, MAX_NAMED_LOCKS), left.length), '', terminal.width));
}
