/** A copy of a project that the features may edit. It is a git repository, so that each starts from the same files. */
import { execFileSync } from 'node:child_process';
import { cpSync, rmSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { buildProject } from '../../support/project.ts';
import { checkCommand, root, timeNode, type Timing } from '../check-timing.ts';

export type Cost = Omit<Timing, 'stdout'>;

/** @param checkout the built checkout of Lockproof to run */
export type Feature = (copy: ProjectCopy, checkout: string) => Cost | Promise<Cost>;

/** The fields of `check --json` that choose the file to work on. */
interface Finding {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly fixable: boolean;
}

/** The project's dependencies are not installed, so the configurations of its linters would not load. */
const LEFT_OUT = /^(?:node_modules|\.git|\.?oxlint.*|eslint\.config\..*|\.eslintrc.*)$/;

export class ProjectCopy implements Disposable {
  /** The folder above the copy, for the files that are no part of the project. */
  readonly outside = buildProject();
  readonly folder = this.outside.at('project');
  /** The first finding with a safe fix, or else the first one. */
  readonly finding: Finding;
  readonly lintedFolder: string;

  /** @param lintedFolder by default that of the finding */
  constructor(source: string, lintedFolder?: string) {
    const filter = (path: string): boolean => !LEFT_OUT.test(basename(path));
    cpSync(source, this.folder, { recursive: true, verbatimSymlinks: true, filter });
    this.#git('init');
    this.#git('add', '--all', '--force');
    this.#git('-c', 'user.name=bench', '-c', 'user.email=bench@example.com', 'commit', '-m', 'Copy');
    const { stdout } = timeNode([...checkCommand(root), '--json'], this.folder);
    const { findings } = JSON.parse(stdout) as { findings: Finding[] };
    const finding = findings.find(({ fixable }) => fixable) ?? findings[0];
    if (!finding) {
      this.outside.remove();
      throw new Error(`${source} has no finding to fix`);
    }
    this.finding = finding;
    this.lintedFolder = lintedFolder ?? dirname(finding.file);
  }

  /** Undoes all edits, and installs the packages of a checkout one folder above the copy. */
  reset(checkout: string): void {
    this.#git('reset', '--hard');
    this.#git('clean', '-dfx');
    const packages = this.outside.at('node_modules');
    rmSync(packages, { force: true });
    symlinkSync(join(checkout, 'node_modules'), packages);
  }

  [Symbol.dispose](): void {
    this.outside.remove();
  }

  #git(...args: string[]): void {
    execFileSync('git', args, { cwd: this.folder, stdio: 'ignore' });
  }
}
