/** A rule selects findings and words their messages. It does not depend on ESLint, so every view runs the same code. */
import type { Defect, Finding } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { luaLanguage } from '../frontends/lua/language.ts';
import type { FileLock, Locks } from '../locks/index.ts';
import { locate, sourceOf } from '../semantic/sources.ts';
import { addTo } from '../support/groups.ts';
import { readDirectives } from './directives.ts';
import { describeKey, describeUnnamedKey } from './messages.ts';
import type { Model, OpenFile } from '../project/interfaces.ts';
import type { FileSummary, Location, Lock } from '../project/records/index.ts';
import { repeatsHelper } from '../project/verdict/one-cause.ts';
import type { LockRace } from '../locks/race-diagram.ts';
import type { Text, TextData, Texts } from '../support/text.ts';
import type { Node, Range, SourceCode } from '../support/types.ts';
import type { Preset } from '../workspace/settings.ts';
import { directivesIn } from '../frontends/parse/observed.ts';
import type { RuleOptions } from './levels.ts';
import { listProblems, type DefectProblem } from './problems.ts';

export type { RuleOptions };

export interface RuleDefinition<MessageId extends string = string> {
  name: string;
  description: Text;
  /** The first preset that includes the rule. */
  preset: Preset;
  /** `error` if absent. */
  level?: 'warn';
  /** The level in `strict` and `all`, where it differs. */
  strictLevel?: 'error';
  /** The strongest edit that its reports can carry. */
  fix: 'fix' | 'suggestion' | 'none';
  /** Each says what is wrong and, after a colon or full stop, the harm. `{{key}}` is the lock's key pattern, else the report's `key`, else "the key". */
  messages: Texts<MessageId>;
  options?: Readonly<Record<string, RuleOption>>;
  check?: (context: RuleContext<NoInfer<MessageId>>) => void;
  /** For rules that also apply to `.lua` files. */
  checkLua?: (text: string, filename: string) => Message<NoInfer<MessageId>>[];
  /** Runs under ESLint only. The other views show verdicts themselves, and a finding would change them. */
  checkVerdicts?: (verdicts: Verdicts) => Message<MessageId>[];
}

export interface Verdicts {
  readonly summary: FileSummary;
  /** At least those that the file takes part in. */
  readonly locks: readonly Lock[];
}

interface RuleOption {
  schema: { type: 'integer' | 'boolean'; minimum?: number; description: string };
  default: number | boolean;
  /** The value in `recommended`, where it differs. */
  recommended?: number | boolean;
  /** The value in `strict` and `all`, where it differs. */
  strict?: number | boolean;
}

/** An option that adds a check, which `strict` and `all` turn on. */
export const strictCheck = (description: string): RuleOption => ({
  schema: { type: 'boolean', description },
  default: false,
  strict: true,
});

export interface Message<MessageId extends string = string> {
  range: Range;
  messageId: MessageId;
  data: TextData;
}

interface Problem<MessageId extends string> extends Omit<Message<MessageId>, 'range'> {
  node: Node;
  /** The reported text, where it is not exactly the node. */
  range?: Range;
  lock?: FileLock | undefined;
  /** The engine's finding, against which fixes are verified. */
  finding?: Finding;
  /** The command of another file that this report follows from. What silences that one silences this one too. */
  cause?: Node | undefined;
  /** A cause in a `.lua` file, which has no nodes. */
  luaCause?: Location | null;
  /** The other place that the fault needs, where the engine's finding does not name it. */
  counterpart?: Node | undefined;
  /** For a report without a finding of the engine. */
  race?: LockRace;
}

export type Report = Problem<string> & Message;

interface RuleContext<MessageId extends string> extends Pick<OpenFile, 'language' | 'sourceCode'> {
  file: OpenFile;
  options: RuleOptions;
  locks: Locks;
  /** The engine's findings of some defects, in source order. */
  problemsOf: <D extends Defect>(...defects: readonly D[]) => DefectProblem<D>[];
  report: (problem: Problem<MessageId>) => void;
}

export const defineRule = <MessageId extends string>(
  rule: RuleDefinition<MessageId>,
): Omit<RuleDefinition, 'messages'> & { messages: Texts<MessageId> } => rule;

/** Picks one field of each option, leaving out the options that lack it. */
export const collectOptions = <Field extends keyof RuleOption>(
  { options = {} }: RuleDefinition,
  field: Field,
): Record<string, NonNullable<RuleOption[Field]>> =>
  Object.fromEntries(
    Object.entries(options).flatMap(([name, { [field]: value }]) =>
      value === undefined ? [] : [[name, value]],
    ),
  );

/** The locks that each call releases or renews. */
const indexByLaterCall = tracked(({ locks }: Locks) => {
  const index = new Map<Node, FileLock[]>();
  for (const lock of locks)
    for (const call of new Set([...lock.releases, ...lock.renewals].map((act) => act.call)))
      addTo(index, call, lock);
  return index;
});

function withKey(problem: Problem<string>, { messages }: RuleDefinition, locks: Locks): TextData {
  const { data, node, lock, finding, messageId } = problem;
  // Locks with their own acquires may share a release helper.
  const sharing = indexByLaterCall(locks).get(node) ?? [];
  const key = lock && describeKey([lock, ...sharing], finding);
  return { ...data, key: key ?? data.key ?? describeUnnamedKey(messages[messageId]?.en ?? '') };
}

/** All that a rule finds, before comments elsewhere and the reports of helpers take some of it away. */
export function listUnfilteredReports(rule: RuleDefinition, file: OpenFile, options: RuleOptions): Report[] {
  const reports: Report[] = [];
  rule.check?.({
    file,
    sourceCode: file.facts().sourceCode,
    language: file.language,
    options: { ...collectOptions(rule, 'default'), ...options },
    locks: file.locks(),
    problemsOf: (...defects) => listProblems(file.locks(), defects),
    report: (problem) =>
      reports.push({ range: problem.node.range, ...problem, data: withKey(problem, rule, file.locks()) }),
  });
  return reports;
}

export const runRule = (rule: RuleDefinition, file: OpenFile, options: RuleOptions): Report[] =>
  listUnfilteredReports(rule, file, options).filter(
    (report) =>
      !isCauseDisabled(rule.name, report, file) && !(report.finding && repeatsHelper(file, report.finding)),
  );

type Caused = Pick<Report, 'cause' | 'luaCause' | 'range'>;

export const locateCause = ({ cause, luaCause = null }: Caused): Location | null =>
  cause ? locate(cause) : luaCause;

/** The exclusion of a helper's file covers its callers, as a comment at the helper does. */
export function hasExcludedCause({ workspace }: Model, report: Caused): boolean {
  const cause = locateCause(report);
  return !!cause && workspace.configOf(cause.path).excludes(cause.path);
}

function isCauseDisabled(name: string, { cause, luaCause }: Report, { project }: OpenFile): boolean {
  if (cause) return directivesOf(sourceOf(cause)).isDisabled(name, cause.range);
  if (!luaCause) return false;
  const body = project.files.readText(luaCause.path) ?? '';
  const parsed = luaLanguage.parse({ body });
  return parsed.ok && readDirectives(body, parsed.ast.comments).isDisabled(name, luaCause.range);
}

const directivesOf = tracked((code: SourceCode) => {
  const { text, comments } = directivesIn(code);
  return readDirectives(text, comments);
});

export const runLuaRule = (rule: RuleDefinition, text: string, filename: string): Message[] =>
  rule.checkLua?.(text, filename) ?? [];

/** False for a report on a likely lock while the settings ask for confirmed ones. */
export const meetsConfidence = ({ finding, lock }: Report, { settings }: OpenFile): boolean =>
  settings.minConfidence === 'likely' || (finding ?? lock)?.confidence !== 'likely';
