/** The thread's project models, one per scope, with the open buffers laid over each. */
import { parse } from 'node:path';
import {
  createProject,
  findCacheFolder,
  RULES,
  type Project,
  type RequestOptions,
} from 'eslint-plugin-lockproof/project';
import { LOCKPROOF } from '../../protocol/names.ts';
import { textsIn, type Texts } from '../texts.ts';
import { editsOnlyProse, type ParsedText } from './comment-edit.ts';
import { forgetAfterChange, type DeclinedFixes } from './declined-fixes.ts';
import type { HalfTypedBuffers } from './half-typed.ts';
import type { parseScript } from './parser.ts';
import { PlanBudget } from './plan-budget.ts';
import { Sources } from './sources.ts';
import type { Changes, OpenBuffer, Place, Scope, Target } from './types.ts';

const MAX_PROJECTS = 12;
/** Some editors have no file watcher, and none watches outside its folders. */
const REVALIDATE_MS = 2_000;

/** The thread may be killed at any time, so results are stored once it has been idle for this long. */
const SAVE_AFTER_MS = 10_000;
/** Keeps storing a large project's results to a small share of the time. */
const SAVE_INTERVAL_FACTOR = 100;

const ALL_OFF = Object.fromEntries(Object.keys(RULES).map((name) => [`${LOCKPROOF}/${name}`, 'off']));

/** What one task works with. */
export interface Context {
  readonly scope: Scope;
  readonly project: Project;
  readonly sources: Sources;
  readonly options: RequestOptions;
  readonly texts: Texts;
  /** The syntax errors of the open files that a lock depends on. */
  readonly listUnparsed: () => Place[];
}

export class Projects {
  readonly declined: DeclinedFixes = new Map();
  /** The most recently used one comes last. */
  readonly #projects = new Map<string, Project>();
  readonly #buffers = new Map<string, OpenBuffer>();
  /** The buffers as the models have parsed them. */
  readonly #parsed = new Map<string, ParsedText>();
  /** Buffers whose latest text the models have not received. */
  readonly #pending = new Set<string>();
  readonly #budget = new PlanBudget();
  readonly #isCancelled: () => boolean;
  /** What the current or last task has read in each model; null unless it is a plan. */
  #reads: Map<Project, NonNullable<RequestOptions['reads']>> | null = null;
  readonly #saving = setTimeout(() => {
    this.#save();
  }, SAVE_AFTER_MS).unref();
  #nextSaveAt = 0;
  readonly #halfTyped: HalfTypedBuffers;

  constructor(isCancelled: () => boolean, halfTyped: HalfTypedBuffers) {
    this.#halfTyped = halfTyped;
    this.#isCancelled = () => isCancelled() || this.#budget.isSpent;
  }

  startTask(isPlan: boolean): void {
    this.#reads = isPlan ? new Map() : null;
  }

  /** Applies the changes that were made during the last plan, and tells whether it has read any of them. */
  async outdatesPlan(changes: Changes): Promise<boolean> {
    const tests = [];
    try {
      for (const [project, reads] of this.#reads ?? []) tests.push(await project.watch(reads));
    } finally {
      this.update(changes, true);
    }
    for (const isOutdated of tests) if (await isOutdated()) return true;
    return false;
  }

  /** @param purpose tells the plans for one file apart */
  planIfCheap<Result>(
    purpose: string,
    { scope, path }: Target,
    plan: () => Promise<Result>,
  ): Promise<Result | 'costly'> {
    return this.#budget.run(`${purpose} ${path}`, this.open(scope).project.countSources(path), plan);
  }

  /**
   * An edit to the prose of a comment is held back until the next save, which keeps all analyses cached.
   * @param needsExactText for tasks that compute edits
   */
  update({ buffers, saved, disk, settings }: Changes, needsExactText: boolean): void {
    // Other settings make another scope, and each model notices the configuration files that it has read.
    if (settings) this.declined.clear();
    for (const path of [...buffers.keys(), ...saved]) forgetAfterChange(this.declined, path);
    if (disk || settings) for (const project of this.#projects.values()) project.invalidate();
    for (const [path, buffer] of buffers) {
      if (buffer) this.#buffers.set(path, buffer);
      else this.#buffers.delete(path);
      this.#pending.add(path);
    }
    for (const path of this.#pending) {
      const [parsed, text = null] = [this.#parsed.get(path), this.#buffers.get(path)?.text];
      if (!needsExactText && !disk && parsed && text !== null && editsOnlyProse(parsed, text)) continue;
      this.#pending.delete(path);
      if (parsed?.text !== text) this.#parsed.delete(path);
      for (const project of this.#projects.values()) project.setText(path, text);
    }
  }

  open(scope: Scope): Context {
    this.#saving.refresh();
    const key = JSON.stringify(scope);
    const project = this.#projects.get(key) ?? this.#create(scope);
    this.#projects.delete(key);
    this.#projects.set(key, project);
    const [oldest = key] = this.#projects.keys();
    if (this.#projects.size > MAX_PROJECTS) this.#projects.delete(oldest);
    if (!this.#reads?.has(project)) this.#reads?.set(project, new Set());
    const options = { isCancelled: this.#isCancelled, reads: this.#reads?.get(project) };
    const sources = new Sources((path) => project.read(path)?.text ?? '', this.#buffers, scope.folders);
    const listUnparsed = () => this.#halfTyped.listErrors().map((error) => sources.placeOf(error));
    return { scope, project, sources, options, texts: textsIn(scope.language), listUnparsed };
  }

  /** Compares the caches with the disk first: an edit to a closed file has no version that would protect it. */
  openFresh(scope: Scope): Context {
    const context = this.open(scope);
    context.project.invalidate();
    return context;
  }

  #save(): void {
    const start = performance.now();
    if (start < this.#nextSaveAt) {
      this.#saving.refresh();
      return;
    }
    for (const { cache } of this.#projects.values()) cache.save();
    this.#nextSaveAt = start + (performance.now() - start) * SAVE_INTERVAL_FACTOR;
  }

  #parse(text: string, path: string): ReturnType<typeof parseScript> {
    this.#budget.countParse(text);
    const program = this.#halfTyped.parse(text, path);
    if (text === this.#buffers.get(path)?.text)
      this.#parsed.set(path, { text, comments: (program.comments ?? []).map(({ range }) => range) });
    return program;
  }

  #create({ folders, language, preset, settings, rules, onlyListedRules, isTrusted }: Scope): Project {
    const config = { settings, rules: { ...(onlyListedRules && ALL_OFF), ...rules } };
    const paths = folders.map(({ path }) => path);
    const isPlanning = (): boolean => this.#reads !== null;
    const project = createProject({
      root: parse(__dirname).root,
      folders: paths,
      language,
      preset,
      configFor: () => config,
      parser: (text, path) => this.#parse(text, path),
      loadFrontend: async (id) => (await import('./frontends.ts')).loadFrontend(id),
      // A plan must see one state of the disk. A change that the model noticed halfway would not count as one since the plan.
      get revalidateMs() {
        return isPlanning() ? Infinity : REVALIDATE_MS;
      },
      cacheFolder: folders.length > 0 ? findCacheFolder(isTrusted ? paths : []) : undefined,
    });
    for (const [path, { text }] of this.#buffers) project.setText(path, text);
    return project;
  }
}
