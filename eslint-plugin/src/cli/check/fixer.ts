/** Collects the fixes of a run. They are applied in memory only. */
import { formatChange, type FileChange, type Finding, type Rewrite } from '../../api/index.ts';
import { toReplacement, type TextPair } from './fix-plan.ts';
import type { AppliedFix, FixPlan } from './result.ts';
import type { RunContext } from './run.ts';
import type { Selection } from './select.ts';

/** The project keeps the fixed texts, except after a dry run. */
export async function fixInMemory({ files, isExcluded }: Selection, context: RunContext): Promise<FixPlan> {
  const { analyzer, progress, options, texts } = context;
  const { project } = analyzer;
  const fixes: AppliedFix[] = [];
  const changes = new Map<string, TextPair>();
  const needsRuntime = new Set<string>();
  const mayEdit = (path: string): boolean => !isExcluded(path);
  const record = ({ path, before, after }: FileChange): void => {
    changes.set(path, { before: changes.get(path)?.before ?? before, after });
  };
  // All safe fixes are applied before the first unsafe one.
  for (const skipsUnsafe of options.unsafeFixes ? [true, false] : [true]) {
    const choose = async (finding: Finding): Promise<Rewrite | null> => {
      const fix = await project.planFix(finding, { ...progress.request, mayEdit, skipsUnsafe });
      if (fix.kind === 'declined' || (fix.kind === 'unsafe' && skipsUnsafe)) return null;
      return fix.files.every(({ path }) => mayEdit(path)) ? fix : null;
    };
    const request = { ...progress.request, mayEdit, choose };
    const applied = skipsUnsafe
      ? await project.applySafeFixes(files, request)
      : project.applyFixes(files, request);
    for await (const { fix, finding } of applied) {
      fix.files.forEach(record);
      for (const path of fix.needsRuntime) needsRuntime.add(path);
      const { path, line, rule, keyPattern } = finding;
      fixes.push({ path, line, rule, keyPattern, ...analyzer.describeFix(fix) });
    }
  }
  for await (const change of project.shareScripts(changes, mayEdit)) record(change);
  if (options.trustsProject) await formatChanges(changes, context);
  if (options.fix === 'preview') for (const path of changes.keys()) project.setText(path, null);
  const sources = [...changes].map(([path, change]) => toReplacement(path, change, context));
  if (needsRuntime.size === 0) return { fixes, sources, manifests: [], install: null };
  const { planRuntime } = await import('./add-runtime.ts');
  return { fixes, sources, ...planRuntime([...needsRuntime], texts) };
}

/** Runs the project's Prettier on each fixed file that it had formatted. */
async function formatChanges(changes: Map<string, TextPair>, { analyzer }: RunContext): Promise<void> {
  for (const [path, { before, after: unformatted }] of changes) {
    const after = await formatChange({ path, before, after: unformatted });
    if (after === unformatted) continue;
    changes.set(path, { before, after });
    analyzer.project.setText(path, after);
  }
}
