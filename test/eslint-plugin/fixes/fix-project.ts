/** Fixes a small project in a temporary folder, as `check --fix` does. */
import { join, relative } from 'node:path';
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
import { buildProject, type Files } from '../../support/project.ts';

export interface FixOptions {
  /** `unsafe` includes safe fixes. `alternative` also prefers another way to write the lock, such as `withLock`. */
  readonly apply?: 'safe' | 'unsafe' | 'alternative' | undefined;
  /** Names of rules and message ids. Other findings are ignored. */
  readonly only?: readonly string[] | undefined;
  /** Fixes as the editor does on save: one file after the other, with no edit in any other. */
  readonly singleFile?: boolean | undefined;
  /** Gets each finding that is left although `check` has announced a safe fix for it. */
  readonly onUnapplied?: (finding: Finding) => void;
  /** Gets the findings that have no fix, while their project still exists. */
  readonly onDeclined?: (project: Project, findings: readonly Finding[], locks: readonly Lock[]) => void;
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

/** @throws if a result does not parse, or the fixes do not converge */
export async function fixProject(given: Files, options: FixOptions = {}): Promise<Fixed> {
  const files: Record<string, string> = { 'package.json': manifest(true), ...given };
  using onDisk = buildProject(files);
  const root = onDisk.folder;
  const inProject = <T extends Finding>(finding: T): T => ({
    ...finding,
    path: relative(root, finding.path),
  });
  const project = createProject({ root });
  const paths = Object.keys(files).flatMap((name) => (languageOfFile(name) ? [join(root, name)] : []));
  const found = (await listFindings(project, paths, options)).map(inProject);
  const applied: Planned<Rewrite>[] = [];
  const chosen: Rewrite[] = [];
  const apply = async (among: readonly string[]): Promise<void> => {
    const choose = async (finding: Finding): Promise<Rewrite | null> => {
      const fix = isSelected(finding, options) ? await planFix(project, finding, options) : null;
      if (!fix || !mayApply(fix, options)) return null;
      chosen.push(fix);
      return fix;
    };
    const targets = among.map((path) => ({ path, explicit: false }));
    const isGuarded = !options.singleFile && !options.only && (options.apply ?? 'safe') === 'safe';
    const steps = isGuarded
      ? await project.applySafeFixes(targets, { choose })
      : project.applyFixes(targets, { choose });
    for await (const { finding, fix } of steps) {
      applied.push(inProject({ ...finding, fix }));
      for (const { path, after } of fix.files) {
        // The analysis parses only files that may contain a lock.
        if (isScript(path)) parse(path, after);
        files[relative(root, path)] = after;
      }
    }
  };
  for (const among of options.singleFile ? paths.toSorted().map((path) => [path]) : [paths])
    await apply(among);
  const left: Planned[] = [];
  for (const finding of await listFindings(project, paths, options))
    left.push(inProject({ ...finding, fix: await planFix(project, finding, options) }));
  if (left.some(({ fix }) => mayApply(fix, options))) throw new Error('The fixes do not converge');
  const locks = await project.locks(await Promise.all(paths.map((path) => project.summarize(path))));
  const declined = left.filter(({ fix }) => fix.kind === 'declined');
  options.onDeclined?.(
    project,
    declined.map((one) => ({ ...one, path: join(root, one.path) })),
    locks,
  );
  // Without a chosen fix, `left` has the very plans that `check` announces.
  if (options.onUnapplied && chosen.length > 0)
    (await listUnapplied(root, { found, applied, left })).forEach(options.onUnapplied);
  return { files, found, applied, left, locks };
}

const describeRewrite = ({ id, files }: Rewrite): string =>
  [id, ...files.map(({ path }) => path).sort()].join();

/** Asks a new project, because the files on disk are still the unfixed ones. */
async function listUnapplied(
  root: string,
  { found, applied, left }: Pick<Fixed, 'applied' | 'found' | 'left'>,
): Promise<Finding[]> {
  const project = createProject({ root });
  const unapplied: Finding[] = [];
  for (const finding of found) {
    const isAlike = ({ path, within, messageId }: Finding): boolean =>
      path === finding.path && within === finding.within && messageId === finding.messageId;
    if (left.filter(isAlike).length < found.filter(isAlike).length) continue;
    const announced = await project.previewFix({ ...finding, path: join(root, finding.path) });
    if (announced.kind !== 'safe') continue;
    // A helper keeps its finding if the fix can move only some of its callers.
    if (!applied.some(({ fix }) => describeRewrite(fix) === describeRewrite(announced)))
      unapplied.push(finding);
  }
  return unapplied;
}

async function listFindings(project: Project, paths: string[], options: FixOptions): Promise<Finding[]> {
  const summaries = await Promise.all(paths.map((path) => project.summarize(path)));
  for (const { path, outcome } of summaries)
    if (outcome.status === 'failed') throw new Error(`${path}: ${outcome.message}`);
  return summaries.flatMap(({ findings }) => findings).filter((finding) => isSelected(finding, options));
}

const isSelected = ({ rule, messageId }: Finding, { only }: FixOptions): boolean =>
  only?.some((id) => id === messageId || rule.endsWith(`/${id}`)) ?? true;

async function planFix(project: Project, finding: Finding, { apply, singleFile }: FixOptions): Promise<Fix> {
  const alternatives = apply === 'alternative' ? await project.planFixes(finding, { singleFile }) : [];
  return alternatives.at(-1) ?? project.planFix(finding, { singleFile });
}

const mayApply = (fix: Fix, { apply = 'safe' }: FixOptions): fix is Rewrite =>
  fix.kind === 'safe' || (fix.kind === 'unsafe' && apply !== 'safe');
