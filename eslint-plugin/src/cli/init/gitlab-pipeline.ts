/** Reads what a new job has to fit in a GitLab pipeline: https://docs.gitlab.com/ci/yaml/ */
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { isObject } from '../../workspace/json.ts';
import { tryOrNull } from '../shared/errors.ts';
import { readOrEmpty } from '../shared/paths.ts';

type Mapping = Readonly<Record<string, unknown>>;

export interface Pipeline {
  /** The top-level keys, also those of included files. A job of the same name would be merged into one of them. */
  readonly keys: readonly string[];
  /** A stage that certainly exists, and in which a job makes a pipeline by itself. Null if only an unread file can tell. */
  readonly stage: string | null;
  /** True if a job needs rules to join the pipelines that decide on merge requests. */
  readonly needsRules: boolean;
  readonly variables: Mapping;
}

const GLOBAL_KEYS = new Set(
  'after_script before_script cache default image include services spec stages variables workflow'.split(' '),
);
const DEFAULT_STAGE = 'test';
/** These always exist, but a pipeline that has no job in another stage does not run. */
const EDGE_STAGES = ['.pre', '.post'];
/** GitLab's own limits for `extends` and `!reference` are about this. */
const MAX_NESTING = 10;

const asMapping = (value: unknown): Mapping => (isObject(value) ? value : {});
const asList = (value: unknown): unknown[] => [value ?? []].flat(MAX_NESTING);

/** `!reference [.job, rules]` becomes a mapping, so that it is not taken for a nested list. */
const REFERENCE = {
  tag: '!reference',
  collection: 'seq',
  resolve: (path: { toJSON(): unknown }) => ({ '!reference': path.toJSON() }),
} as const;

export function readPipeline(root: string, file: string): Pipeline {
  const { config, isComplete } = readWithIncludes(root, file, new Set());
  const jobs = Object.keys(config)
    .filter((name) => !GLOBAL_KEYS.has(name) && !name.startsWith('.'))
    .map((name) => resolveExtends(config, name));
  const declared = asList(config.stages).map(String);
  const used = jobs.flatMap(({ stage, script, extends: parents }) =>
    // A parent in an unread file may set the stage, and so may the job that one without a script adds to.
    typeof stage === 'string' ? stage : script !== undefined && parents === undefined ? DEFAULT_STAGE : [],
  );
  const stages = (declared.length > 0 ? declared : isComplete ? [DEFAULT_STAGE] : used).filter(
    (stage) => !EDGE_STAGES.includes(stage) && !stage.includes('$'),
  );
  return {
    keys: Object.keys(config),
    stage: stages.includes(DEFAULT_STAGE) ? DEFAULT_STAGE : (stages[0] ?? null),
    // Under `workflow:rules`, a job without rules is in every pipeline.
    needsRules: asMapping(config.workflow).rules === undefined && gatesOnMergeRequests(config, jobs),
    variables: asMapping(config.variables),
  };
}

/** Follows includes of single local files. Those of other projects, of URLs and of templates make the result incomplete. */
function readWithIncludes(
  root: string,
  file: string,
  seen: Set<string>,
): { config: Mapping; isComplete: boolean } {
  const path = join(root, file);
  if (seen.has(path)) return { config: {}, isComplete: true };
  const text = readOrEmpty(path);
  const options = { merge: true, uniqueKeys: false, customTags: [REFERENCE] };
  // An earlier document is the header with `spec`.
  const document = parseAllDocuments(text, options).at(-1);
  const own = asMapping(tryOrNull((): unknown => document?.toJS({ maxAliasCount: -1 })));
  let isComplete = (text !== '' || seen.size === 0) && !document?.errors.length;
  seen.add(path);
  const parts = asList(own.include).map((include) => {
    const local = typeof include === 'string' ? include : asMapping(include).local;
    const part = typeof local === 'string' ? readWithIncludes(root, local, seen) : null;
    isComplete &&= part?.isComplete ?? false;
    return part?.config ?? {};
  });
  return { config: [...parts, own].reduce(mergeDeeply, {}), isComplete };
}

function mergeDeeply(base: Mapping, over: Mapping): Mapping {
  const merged = Object.entries(over).map(([key, value]): [string, unknown] => [
    key,
    isObject(value) ? mergeDeeply(asMapping(base[key]), value) : value,
  ]);
  return { ...base, ...Object.fromEntries(merged) };
}

function resolveExtends(config: Mapping, name: string, depth = 0): Mapping {
  const job = asMapping(config[name]);
  const parents = depth < MAX_NESTING ? asList(job.extends) : [];
  return [...parents.map((parent) => resolveExtends(config, String(parent), depth + 1)), job].reduce(
    mergeDeeply,
  );
}

function resolveRules(config: Mapping, rules: unknown, depth = 0): Mapping[] {
  return asList(rules)
    .map(asMapping)
    .flatMap((rule): Mapping[] => {
      if (rule['!reference'] === undefined) return [rule];
      const path = asList(rule['!reference']);
      const target = path.reduce((parent, key) => asMapping(parent)[String(key)], config);
      return depth < MAX_NESTING ? resolveRules(config, target, depth + 1) : [];
    });
}

/** A condition that holds only in merge request pipelines, unlike `$CI_MERGE_REQUEST_ID == null`. */
const IS_MERGE_REQUEST = /=[=~]\s*\S*merge_request_event|\$CI_MERGE_REQUEST_\w+\b(?!\s*==\s*(?:null|""|''))/;

/**
 * GitLab judges a merge request by its own pipeline if there is one, and else by its branch's. A job has to join the former where
 * the project has one. Elsewhere it must not create one, which would then stand in for the project's tests.
 */
function gatesOnMergeRequests(config: Mapping, jobs: readonly Mapping[]): boolean {
  const triggers = jobs.flatMap(({ rules, only }) => [
    ...resolveRules(config, rules).filter(
      (rule) => typeof rule.if === 'string' && IS_MERGE_REQUEST.test(rule.if) && rule.when !== 'never',
    ),
    ...(asList(asMapping(only).refs ?? only).includes('merge_requests') ? [asMapping(only)] : []),
  ]);
  const hasBranchJobs = jobs.some(({ rules, only }) => rules === undefined && only === undefined);
  return triggers.some(({ changes }) => changes === undefined || !hasBranchJobs);
}
