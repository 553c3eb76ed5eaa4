/** Fixes a small project in a temporary folder, as `check --fix` does. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { createProject, type Fix, type Rewrite } from 'eslint-plugin-lockproof/project';

export type Files = Readonly<Record<string, string>>;

export interface Fixed {
  readonly files: Files;
  readonly applied: readonly Rewrite[];
  /** The findings that remain, each with its best plan. */
  readonly left: readonly { readonly messageId: string; readonly fix: Fix }[];
}

export const manifest = (hasRuntime: boolean, more: object = {}): string =>
  JSON.stringify({
    private: true,
    dependencies: { ioredis: '^5', redis: '^5', ...(hasRuntime && { lockproof: '*' }) },
    ...more,
  });

const MAX_FIXES = 12;

/** @param suggestions also applies unsafe fixes, and prefers an alternative such as `withLock` */
export async function fixProject(given: Files, suggestions = false): Promise<Fixed> {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'lockproof-fix-')));
  const files: Record<string, string> = { 'package.json': manifest(true), ...given };
  try {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), text);
    }
    const project = createProject({ root });
    const applied: Rewrite[] = [];
    while (applied.length <= MAX_FIXES) {
      const left: Fixed['left'][number][] = [];
      let next: Rewrite | undefined;
      const summaries = await Promise.all(
        Object.keys(files).map((name) => project.summarize(join(root, name))),
      );
      for (const finding of summaries.flatMap(({ findings }) => findings)) {
        const fix =
          (suggestions ? (await project.planFixes(finding)).at(-1) : null) ??
          (await project.planFix(finding));
        if (fix.kind === 'safe' || (suggestions && fix.kind === 'unsafe')) next = fix;
        if (next) break;
        left.push({ messageId: finding.messageId, fix });
      }
      if (!next) return { files, applied, left };
      applied.push(next);
      for (const { path, after } of next.files) project.setText(path, (files[relative(root, path)] = after));
    }
    throw new Error('The fixes do not converge');
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
