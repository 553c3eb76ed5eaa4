/** ESLint's view of the project model: the linted text is an open buffer, and all linted files share their analyses. */
import { isAbsolute } from 'node:path';
import { clearTimeout, setTimeout } from 'node:timers';
import type { Rule } from 'eslint';
import { tracked } from 'lockproof-engine/caches';
import { mayUseRecordedHelper } from '../api/baseline/configured.ts';
import { JAVASCRIPT, type Traits } from '../frontends/traits.ts';
import type { Model, OpenFile } from '../project/interfaces.ts';
import { presetSettings } from '../rules/presets.ts';
import type { ProjectConfig } from '../workspace/config.ts';
import { attempt } from '../workspace/errors.ts';
import { isObject } from '../workspace/json.ts';
import { isScript, languageOfFile, needsFrontend } from '../workspace/languages.ts';
import { majorsFor } from '../workspace/packages.ts';
import { listLockImporters } from '../project/helpers/lock-importers.ts';
import { ProjectModel } from '../project/model.ts';
import { adaptParser, javascriptFrontend, type EslintParser } from '../frontends/parse/index.ts';
import { parseJavaScript } from '../frontends/parse/javascript.ts';
import { LineMap } from '../frontends/parse/lines.ts';
import { stored } from '../workspace/stored.ts';
import { Workspace } from '../workspace/workspace.ts';
import { readSettings, type LockproofSettings } from '../workspace/settings.ts';
import type { Calls, SourceCode } from '../support/types.ts';
import { buildConfigSchema } from '../rules/config-schema.ts';
import { Batch } from './batch.ts';
import { IS_CI } from './ci-preset.ts';
import { connectToCache, isRelevantText } from './stored-reports.ts';
import { isComponent } from '../frontends/parse/components.ts';
import { askUnreported } from './running-rules.ts';

export interface LintedFile {
  /** The canonical path, which may differ from ESLint's name for the file. */
  readonly path: string;
  readonly config: ProjectConfig;
  readonly settings: LockproofSettings;
  /** Null for a `.lua` file, and for one without a lock of its own. Call it only after the linter's traversal. */
  readonly open: (() => OpenFile | null) | null;
  /** Absent for a `.lua` file. */
  readonly model?: ProjectModel;
  /** True if the locks of other files may take a value or a command from this one. */
  readonly suppliesLocks?: boolean;
  /** Collects the calls of the linter's tree, if that is analysed. The first rule takes the listeners. */
  listeners: Rule.RuleListener;
}

interface Session {
  readonly cwd: string;
  readonly workspace: Workspace;
  readonly batch: Batch;
  /** One for each parser and settings in use, the latest first. */
  models: { id: string; parser: EslintParser | undefined; model: ProjectModel }[];
  buffer?: string;
}

const MAX_MODELS = 3;
const IDLE_MS = 60_000;

/** A linter runs all rules on one file before it opens the next, so one entry is enough. */
let last: { sourceCode: object; given: object; filename: string; linted: LintedFile | null } | undefined;
let session: Session | undefined;
let idleTimer: NodeJS.Timeout | undefined;

/** An editor's ESLint lives for hours, so it gets the memory of the trees and traces back when no lock has been linted for a while. */
export function dropTreesWhenIdle(): void {
  clearTimeout(idleTimer);
  idleTimer = setTimeout(() => {
    for (const { model } of session?.models ?? []) model.dropTrees();
  }, IDLE_MS).unref();
}

/** Null if no rule can have a finding, as in most files. */
export function openLintedFile(context: Rule.RuleContext): LintedFile | null {
  const { sourceCode, settings: given, filename } = context;
  if (last?.sourceCode !== sourceCode || last.given !== given || last.filename !== filename)
    last = { sourceCode, given, filename, linted: prepareFile(context) };
  return last.linted;
}

/** The rules that ESLint runs on a linted file, by name. */
export const runningRulesOf = tracked<object, Map<string, Rule.RuleContext>>(() => new Map());

const NO_SETTINGS = {};

const settingsByConfig = tracked(({ preset, settings }: ProjectConfig) =>
  tracked((given: object) => readSettings({ ...presetSettings(preset), ...settings, ...given })),
);

const mergeSettings = (config: ProjectConfig, given: unknown): LockproofSettings =>
  settingsByConfig(config)(isObject(given) ? given : NO_SETTINGS);

function prepareFile(context: Rule.RuleContext): LintedFile | null {
  const { filename, cwd } = context;
  const sourceCode = context.sourceCode as unknown as SourceCode;
  if (session?.cwd !== cwd)
    session = { cwd, workspace: new Workspace(cwd, buildConfigSchema), batch: new Batch(), models: [] };
  const { workspace } = session;
  workspace.poll(session.batch.add(filename));
  const path = workspace.pathOf(filename);
  const config = workspace.configOf(path);
  if (config.excludes(path) || workspace.configOf(filename).excludes(filename)) return null;
  const settings = mergeSettings(config, context.settings.lockproof);
  const bare = { path, config, settings, open: null, listeners: {} };
  if ('isLua' in sourceCode) return bare;
  // Other languages, such as JSON and CSS, have no scopes.
  if (!sourceCode.scopeManager || (!settings.tests && workspace.isTest(path, sourceCode.text))) return null;
  const traits = (context.sourceCode.parserServices as { lockproof?: Traits }).lockproof ?? JAVASCRIPT;
  const model = findModel(session, context, traits);
  const { text } = sourceCode;
  const isRelevant = isRelevantText(model, path, text);
  const suppliesLocks =
    settings.imports &&
    isScript(path) &&
    maySupplyLocks(path, context) &&
    listLockImporters(model, path).length > 0;
  if (!isRelevant && !suppliesLocks && !mayUseRecordedHelper(model, path, text)) return null;

  setBuffer(session, path, text);
  if (context.settings[IS_CI] && model.files.isGenerated(path)) return null;
  const linted = { ...bare, model, suppliesLocks };
  model.refresh();
  if (!isRelevant) return linted;
  if (!needsLinterTree(model, path, context, traits))
    return { ...linted, open: tracked(() => model.open(path)) };
  const calls: Calls = [];
  const collect = (node: unknown): void => void calls.push(node as Calls[number]);
  const parsed = { path, sourceCode, calls, traits, lines: new LineMap(text) };
  const file = model.adopt(parsed);
  return { ...linted, open: () => file, listeners: { CallExpression: collect, NewExpression: collect } };
}

/** A query, so that a file whose results are stored is not parsed for the answer. */
const askParses = stored('parses', (model: Model, path: string) => !(model.parse(path) instanceof Error));

/**
 * A second tree costs a second analysis, of the file and of each file whose runs go through it. So the linter's tree is used only if it
 * has more than the model's own: type information, a component's markup, or code that the model cannot parse.
 */
function needsLinterTree(
  model: ProjectModel,
  path: string,
  { sourceCode }: Rule.RuleContext,
  { language }: Traits,
): boolean {
  const hasTypes = !!(sourceCode.parserServices as { program?: unknown }).program;
  const isPlainScript = !language && isAbsolute(path) && languageOfFile(path) !== null && !isComponent(path);
  return hasTypes || !isPlainScript || !askParses(model, path);
}

/** Heuristic: a Lua script, or an export with a name that suggests a lock's token or TTL. */
const LOCK_SUPPLY =
  /redis\.p?call|export(?:s\.| (?:async )?(?:const|function) )(?:(?:new|make|create|next)_?(?:token|owner)|lock_?(?:token|owner|value|ttl))/i;

/** Finding a module's importers reads the whole repository, so only the preset `ci` does that for every module. */
const maySupplyLocks = (path: string, { settings, sourceCode: { text } }: Rule.RuleContext): boolean =>
  settings[IS_CI] === true || (LOCK_SUPPLY.test(text) && Object.keys(majorsFor(path)).length > 0);

/** Only the linted file has a text of its own. All others are read from disk, so that the order of the files changes no result. */
function setBuffer(current: Session, path: string, text: string): void {
  const { store } = current.workspace;
  if (current.buffer !== undefined && current.buffer !== path) store.setText(current.buffer, null);
  store.setText((current.buffer = path), text);
}

interface ParserName {
  name?: string;
  version?: string;
}

interface LanguageOptions {
  parser?: EslintParser & ParserName & { meta?: ParserName };
  parserOptions?: object;
  ecmaVersion?: unknown;
  sourceType?: unknown;
}

const languageOptionsOf = (context: Rule.RuleContext): LanguageOptions =>
  (context.languageOptions as LanguageOptions | undefined) ?? {};

/** Type information is slow, and is not needed. */
const SYNTAX_ONLY = {
  range: true,
  loc: true,
  comment: true,
  project: undefined,
  projectService: undefined,
  programs: undefined,
  EXPERIMENTAL_useProjectService: undefined,
};

const idOfSettings = tracked((given: object) => JSON.stringify(given));

function findModel(current: Session, context: Rule.RuleContext, traits: Traits): ProjectModel {
  const { parser } = languageOptionsOf(context);
  const given = context.settings.lockproof;
  const id = idOfSettings(isObject(given) ? given : NO_SETTINGS);
  const entry = current.models.find((each) => each.id === id && each.parser === parser) ?? {
    id,
    parser,
    model: createModel(current.workspace, context, traits),
  };
  if (current.models[0] !== entry)
    current.models = [...new Set([entry, ...current.models])].slice(0, MAX_MODELS);
  // The model of another parser may still hold the last tree that it adopted.
  for (const { model } of current.models) model.trim();
  entry.model.refresh();
  return entry.model;
}

function createModel(workspace: Workspace, context: Rule.RuleContext, traits: Traits): ProjectModel {
  const { parser = {}, parserOptions, ecmaVersion, sourceType } = languageOptionsOf(context);
  const given = context.settings.lockproof;
  const ownLanguage = languageOfFile(context.filename);
  const options = { ecmaVersion, sourceType, ...parserOptions, ...SYNTAX_ONLY };
  const parse = adaptParser(parser, traits.language ? { files: workspace.store } : options);
  // Other files are parsed as `check` parses them. The linter's parser reads the dialects that oxc rejects.
  const javascript = javascriptFrontend((text, path) => {
    const program = attempt(() => parseJavaScript(text, path));
    return program instanceof Error ? parse(text, path) : program;
  });
  const { name, version } = parser.meta ?? parser;
  const model: ProjectModel = new ProjectModel(workspace, {
    id: JSON.stringify([name, version, given]),
    settingsFor: (path) => mergeSettings(workspace.configOf(path), given),
    listUnreported: (path) => new Set(askUnreported(model, path)),
    frontendFor(language) {
      if (traits.language && language === ownLanguage) return { parse, traits };
      return needsFrontend(language) ? null : javascript;
    },
  });
  if (name && !traits.language && model.settingsFor(context.filename).cache) connectToCache(model);
  return model;
}
