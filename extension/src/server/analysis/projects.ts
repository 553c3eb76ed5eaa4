/** The thread's project models, one per scope, with the open buffers laid over each. */
import { createProject, RULES, type Project, type RequestOptions } from 'eslint-plugin-lockproof/project';
import { LOCKPROOF } from '../../protocol/names.js';
import { parseScript } from './parser.js';
import { Sources } from './sources.js';
import type { Changes, OpenBuffer, Scope } from './types.js';

const MAX_PROJECTS = 12;
/** Some editors have no file watcher, and none watches outside its folders. */
const REVALIDATE_MS = 2_000;

const ALL_OFF = Object.fromEntries(Object.keys(RULES).map((name) => [`${LOCKPROOF}/${name}`, 'off']));

/** What one task works with. */
export interface Context {
  readonly scope: Scope;
  readonly project: Project;
  readonly sources: Sources;
  readonly options: RequestOptions;
}

export class Projects {
  /** The most recently used one comes last. */
  readonly #projects = new Map<string, Project>();
  readonly #buffers = new Map<string, OpenBuffer>();
  readonly #options: RequestOptions;

  constructor(isCancelled: () => boolean) {
    this.#options = { isCancelled };
  }

  update({ buffers, disk, settings }: Changes): void {
    if (settings) this.#projects.clear();
    if (disk) for (const project of this.#projects.values()) project.invalidate();
    for (const [path, buffer] of buffers) {
      if (buffer) this.#buffers.set(path, buffer);
      else this.#buffers.delete(path);
      for (const project of this.#projects.values()) project.setText(path, buffer?.text ?? null);
    }
  }

  open(scope: Scope): Context {
    const key = JSON.stringify(scope);
    const project = this.#projects.get(key) ?? this.#create(scope);
    this.#projects.delete(key);
    this.#projects.set(key, project);
    const [oldest = key] = this.#projects.keys();
    if (this.#projects.size > MAX_PROJECTS) this.#projects.delete(oldest);
    return { scope, project, sources: new Sources(project, this.#buffers), options: this.#options };
  }

  #create({ root, language, preset, settings, rules, onlyListedRules }: Scope): Project {
    const config = { settings, rules: { ...(onlyListedRules && ALL_OFF), ...rules } };
    const project = createProject({
      root,
      language,
      preset,
      configFor: () => config,
      parser: parseScript,
      loadFrontend: async (id) => (await import('./frontends.js')).loadFrontend(id),
      revalidateMs: REVALIDATE_MS,
    });
    for (const [path, { text }] of this.#buffers) project.setText(path, text);
    return project;
  }
}
