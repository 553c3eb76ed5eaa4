/** What `--fix` changed, or would change. */
import { dirname } from 'node:path';
import { unifiedDiff } from '../../lines.js';
import { relativePath } from '../../paths.js';
import { installingAll } from '../../project.js';
import { wrapped, type Style } from '../../terminal.js';
import type { FixPlan } from '../result.js';
import type { Run } from '../run.js';
import { formatPosition } from './wording.js';

const DIFF_STYLES: Readonly<Record<string, Style>> = { '+': 'green', '-': 'red', '@': 'cyan' };

export function listDiffs({ sources, manifests }: FixPlan, { model }: Run): { file: string; diff: string }[] {
  const toText = (bytes: Uint8Array): string => {
    const content = model.decode(Buffer.from(bytes));
    return (content?.hasBom ? '\uFEFF' : '') + (content?.text ?? '');
  };
  return [...sources, ...manifests].map(({ path, before, after }) => {
    const file = relativePath(path);
    return { file, diff: unifiedDiff(file, toText(before), toText(after)) };
  });
}

/** The command that installs the added runtime; null if none was added. */
export const installCommandOf = ({ manifests: [first] }: FixPlan): string | null =>
  first ? installingAll(dirname(first.path)) : null;

export function printFixes(plan: FixPlan, run: Run): void {
  const {
    terminal,
    options,
    texts: { check },
  } = run;
  const { fixes, sources, manifests } = plan;
  for (const fix of fixes.filter(({ kind, notes }) => kind === 'unsafe' || notes.length > 0)) {
    terminal.say(`${formatPosition(fix)}  ${check.fixKinds[fix.kind]}  ${fix.title}`);
    for (const text of [...fix.changes, ...fix.notes])
      terminal.say(wrapped(`! ${text}`, '  ', terminal.width));
  }
  if (options.fix === 'preview') {
    const diffs = listDiffs(plan, run).map(({ diff }) => diff);
    const patch = diffs
      .join('')
      .replace(/^[-+@].*/gm, (line) => terminal.styled(DIFF_STYLES[line.charAt(0)] ?? 'reset', line));
    terminal.say(patch + check.notWritten(diffs.length));
    return;
  }
  if (sources.length > 0) terminal.say(check.fixed(sources.length));
  const install = installCommandOf(plan);
  if (install !== null) terminal.say(check.runtimeAdded(manifests.map(formatPosition), install));
}
