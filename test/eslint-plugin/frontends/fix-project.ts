/** Plans and applies fixes through the project model, as `lockproof check --fix` does. */
import { join } from 'node:path';
import { createProject } from 'eslint-plugin-lockproof/project';
import { writeProject } from './lint-package.js';

interface Outcome {
  readonly text: string;
  /** For the findings that are left: `unsafe`, or the reason for declining. */
  readonly left: readonly string[];
}

/** Applies the safe fixes of the first file until none is left. */
export async function applySafeFixes(files: Readonly<Record<string, string>>): Promise<Outcome> {
  const root = writeProject({ 'go.mod': 'module shop\n\ngo 1.21\n', ...files });
  const path = join(root, Object.keys(files)[0] ?? '');
  const project = createProject({ root });
  for (let pass = 0; pass < 10; pass++) {
    const { findings, outcome } = await project.summarize(path);
    if (outcome.status === 'failed') throw new Error(outcome.message);
    const fixes = await Promise.all(findings.map((finding) => project.planFix(finding)));
    const [change] = fixes.flatMap((fix) => (fix.kind === 'safe' ? fix.files : []));
    if (!change)
      return {
        text: project.read(path)?.text ?? '',
        left: [...new Set(fixes.map((fix) => (fix.kind === 'declined' ? fix.reason : fix.kind)))],
      };
    project.setText(path, change.after);
  }
  throw new Error('The fixes do not converge');
}
