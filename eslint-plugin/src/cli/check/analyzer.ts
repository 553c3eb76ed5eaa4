/** Analyses one file at a time. The main thread and each worker have their own instance. */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  createProject,
  groupDefects,
  quoteCode,
  type CommentFault,
  type FileSummary,
  type Finding,
  type HostConfig,
  type Project,
  type Rewrite,
} from '../../api/index.ts';
import { getOrInsert } from '../../support/groups.ts';
import type { Text } from '../../support/text.ts';
import { findRuntimeSpec, manifestFor } from '../shared/manifest.ts';
import { ancestorsOf } from '../shared/paths.ts';
import type { SourceFile } from './discover.ts';
import type { CheckOptions } from './options.ts';
import { Previews } from './previews.ts';
import type { Progress } from './progress.ts';
import type { FixDescription, ReportedFinding } from './result.ts';

/** Plain data, which workers receive too. */
export interface AnalyzerSetup extends Pick<CheckOptions, 'preset' | 'rules'> {
  readonly root: string;
  readonly language: keyof Text;
  readonly configs: ReadonlyMap<string, HostConfig>;
  readonly cacheFolder: string | undefined;
  /** Unselected files then get the ESLint configuration of their folder instead of their own. */
  readonly isNarrowed: boolean;
  /** Which fixes the output shows: that of each finding, of each defect, or of the first few defects. */
  readonly showsFixPer: 'defect' | 'finding' | 'firstDefects';
  readonly hasBaseline: boolean;
}

export interface FileReport extends FileSummary {
  readonly findings: readonly ReportedFinding[];
  readonly commentFaults: readonly CommentFault[];
}

export class Analyzer {
  readonly project: Project;
  readonly previews: Previews;
  readonly setup: AnalyzerSetup;
  readonly #progress: Progress | undefined;
  readonly #canAddRuntime = new Map<string, boolean>();

  /** @param progress absent in a worker */
  constructor(setup: AnalyzerSetup, progress?: Progress) {
    this.setup = setup;
    this.#progress = progress;
    this.project = createProject({
      ...setup,
      onlyRules: setup.rules,
      keepsCacheApart: setup.isNarrowed && setup.configs.size > 0,
      configFor: (path) => this.#configFor(path),
    });
    this.previews = new Previews(this.project);
  }

  async analyze({ path, explicit }: SourceFile): Promise<FileReport> {
    const summary = await this.project.summarize(path, { ...this.#progress?.request, explicit });
    const findings: ReportedFinding[] = [];
    // These are planned while this thread still has the file's analysis.
    const shown = new Set(this.#predictShown(summary.findings));
    for (const finding of summary.findings) {
      const quoted = this.#quote(finding);
      findings.push(shown.has(finding) ? { ...quoted, fix: await this.previewFix(quoted) } : quoted);
    }
    return { ...summary, findings, commentFaults: await this.#listCommentFaults(summary) };
  }

  async #listCommentFaults({ path, outcome: { status } }: FileSummary): Promise<CommentFault[]> {
    if (status !== 'analysed' && status !== 'partial') return [];
    const faults = await this.project.listCommentFaults(path, this.#progress?.request);
    // A comment may be needed for a rule that has not run, or for a lock that was not reached.
    const isWhole = status === 'analysed' && !this.setup.rules;
    return faults.filter(({ kind }) => isWhole || kind !== 'unused');
  }

  async previewFix(finding: ReportedFinding): Promise<ReportedFinding['fix']> {
    if (finding.fix) return finding.fix;
    const fix = await this.project.previewFix(finding, this.#progress?.request);
    return fix.kind === 'declined'
      ? { kind: fix.kind, id: fix.reason, reason: fix.message[this.setup.language] }
      : this.describeFix(fix);
  }

  describeFix({ kind, title, changes, notes }: Rewrite): FixDescription {
    const localize = (text: Text): string => text[this.setup.language];
    return { kind, title: localize(title), changes: changes.map(localize), notes: notes.map(localize) };
  }

  #predictShown(findings: readonly Finding[]): readonly Finding[] {
    if (this.setup.hasBaseline || this.setup.showsFixPer === 'firstDefects' || findings.length === 0)
      return [];
    if (this.setup.showsFixPer === 'finding') return findings;
    // A finding with its cause in a helper is listed under that helper's.
    const own = findings.filter((finding) => !('cause' in finding));
    return groupDefects(own, []).map((defect) => defect.findings[0]);
  }

  #quote(finding: Finding): ReportedFinding {
    const text = this.project.read(finding.path)?.text ?? '';
    return { ...finding, ...quoteCode(finding, text), fix: null };
  }

  #configFor(path: string): HostConfig {
    const { configs } = this.setup;
    const candidates = configs.size > 0 ? ancestorsOf(path) : [];
    const config = candidates.map((each) => configs.get(each)).find(Boolean);
    return { ...config, settings: { ...config?.settings, addsRuntime: this.#isRuntimeInstallable(path) } };
  }

  #isRuntimeInstallable(path: string): boolean {
    const folder = dirname(path);
    return getOrInsert(this.#canAddRuntime, folder, () => {
      const manifest = existsSync(`${folder}/package.json`) ? manifestFor(path) : null;
      return manifest
        ? findRuntimeSpec(manifest) !== null
        : folder !== path && this.#isRuntimeInstallable(folder);
    });
  }
}
