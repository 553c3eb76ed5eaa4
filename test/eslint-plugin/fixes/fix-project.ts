/** Fixes a small project in a temporary folder, as `check --fix` does. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import {
  createProject,
  languageOfFile,
  parse,
  type Finding,
  type Fix,
  type Lock,
  type Project,
  type Rewrite,
} from 'eslint-plugin-lockproof/project';
import { inFixOrder } from '../../../eslint-plugin/src/fixes/order.js';

export type Files = Readonly<Record<string, string>>;

export interface FixOptions {
  /** `unsafe` includes safe fixes. `alternative` also prefers another way to write the lock, such as `withLock`. */
  readonly apply?: 'safe' | 'unsafe' | 'alternative' | undefined;
  /** Names of rules and message ids. Other findings are ignored. */
  readonly only?: readonly string[] | undefined;
  /** Plans as for ESLint, which cannot edit other files. */
  readonly singleFile?: boolean | undefined;
}

/** A finding whose path is relative to the project, with its best plan. */
export interface Planned<Plan extends Fix = Fix> extends Finding {
  readonly fix: Plan;
}

export interface Fixed {
  readonly files: Files;
  /** The findings before any fix. */
  readonly found: readonly Finding[];
  readonly applied: readonly Planned<Rewrite>[];
  readonly left: readonly Planned[];
  /** After the fixes. */
  readonly locks: readonly Lock[];
}

export const manifest = (hasRuntime: boolean, more: object = {}): string =>
  JSON.stringify({
    private: true,
    dependencies: { ioredis: '^5', redis: '^5', ...(hasRuntime && { lockproof: '*' }) },
    ...more,
  });

export const isScript = (name: string): boolean => /\.[cm]?[jt]sx?$/.test(name);

const MAX_FIXES = 12;

/** Applies one fix at a time. @throws if a result does not parse, or the fixes do not converge */
export async function fixProject(given: Files, options: FixOptions = {}): Promise<Fixed> {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'lockproof-fix-')));
  const files: Record<string, string> = { 'package.json': manifest(true), ...given };
  const inProject = <T extends Finding>(finding: T): T => ({
    ...finding,
    path: relative(root, finding.path),
  });
  try {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), text);
    }
    const project = createProject({ root });
    const paths = Object.keys(files).flatMap((name) => (languageOfFile(name) ? [join(root, name)] : []));
    const applied: Planned<Rewrite>[] = [];
    let found: Finding[] | undefined;
    while (applied.length <= MAX_FIXES) {
      const findings = await listFindings(project, paths, options);
      found ??= findings.map(inProject);
      const next = await findNextFix(project, findings, options);
      if (Array.isArray(next)) {
        const locks = await project.locks(await Promise.all(paths.map((path) => project.summarize(path))));
        return { files, found, applied, left: next.map(inProject), locks };
      }
      applied.push(inProject(next));
      for (const { path, after } of next.fix.files) {
        // The analysis parses only files that may contain a lock.
        if (isScript(path)) parse(path, after);
        project.setText(path, (files[relative(root, path)] = after));
      }
    }
    throw new Error('The fixes do not converge');
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

async function listFindings(project: Project, paths: string[], { only }: FixOptions): Promise<Finding[]> {
  const summaries = await Promise.all(paths.map((path) => project.summarize(path)));
  for (const { path, outcome } of summaries)
    if (outcome.status === 'failed') throw new Error(`${path}: ${outcome.message}`);
  return summaries
    .flatMap(({ findings }) => findings)
    .filter(({ rule, messageId }) => only?.some((id) => id === messageId || rule.endsWith(`/${id}`)) ?? true);
}

/** The first fix that may be applied; without one, the plans of all findings. */
async function findNextFix(
  project: Project,
  findings: readonly Finding[],
  { apply = 'safe', singleFile }: FixOptions,
): Promise<Planned<Rewrite> | Planned[]> {
  const left: Planned[] = [];
  const byFile = [...new Set(findings.map(({ path }) => path))].flatMap((file) =>
    inFixOrder(findings.filter(({ path }) => path === file)),
  );
  for (const finding of byFile) {
    const alternatives = apply === 'alternative' ? await project.planFixes(finding, { singleFile }) : [];
    const fix = alternatives.at(-1) ?? (await project.planFix(finding, { singleFile }));
    if (fix.kind === 'safe' || (fix.kind === 'unsafe' && apply !== 'safe')) return { ...finding, fix };
    left[findings.indexOf(finding)] = { ...finding, fix };
  }
  return left;
}
