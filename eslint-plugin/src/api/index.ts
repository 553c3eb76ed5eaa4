/** `eslint-plugin-lockproof/project`: the project model for command lines and editors. It needs neither ESLint nor TypeScript. */
import { pageOf } from '../support/page.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import type { Program } from '../support/types.ts';
import { javascriptFrontend, parseFile } from '../frontends/parse/index.ts';
import { parseJavaScript } from '../frontends/parse/javascript.ts';

export type { Preset } from '../workspace/settings.ts';
export type { Declined, Edit, FileChange, Fix, Rewrite } from '../fixes/result.ts';
export { annotationFor, type Annotation } from '../semantic/syntax/annotations.ts';
export { findCacheFolder } from '../workspace/cache-file.ts';
export { canonicalPath } from '../workspace/canonical-path.ts';
export { mapRange } from '../fixes/draft/apply.ts';
export { formatChange, type TextChange } from '../fixes/format.ts';
export { CONFIG_FILE } from '../workspace/config.ts';
export { buildConfigSchema, validateSettings } from '../rules/config-schema.ts';
export { isRenamed } from './baseline/callers.ts';
export { quoteCode } from './baseline/candidates.ts';
export { readConfiguredBaseline, type Acceptance } from './baseline/configured.ts';
export {
  formatBaseline,
  pruneBaseline,
  readBaseline,
  type Entry as BaselineEntry,
} from './baseline/format.ts';
export { subtractBaseline, type Outdated } from './baseline/subtract.ts';
export type { CommentFault } from './comment-faults.ts';
export type { CompletionOptions } from './complete-fix.ts';
export { compareUrgency, groupDefects, joinByRepair, splitByFault, type Defect } from './defects.ts';
export { leavesDecision, type Repair, type RepairStep } from '../fixes/repairs/index.ts';
export { CancelledError, ConfigError, ParseError } from '../workspace/errors.ts';
export {
  languageOfFile,
  LANGUAGES,
  needsFrontend,
  type FrontendId,
  type LanguageId,
} from '../workspace/languages.ts';
export { listHelperCallers } from '../project/helpers/helper-callers.ts';
export type { LockStep } from '../locks/outline-steps.ts';
export type { LockRace, RaceCost, RaceDeed } from '../locks/race-diagram.ts';
export { overlaps } from '../support/spans.ts';
export type { HostConfig, ProjectOptions, RequestOptions } from './options.ts';
export type { Project } from './project.ts';
export type * from '../project/records/index.ts';
export { explainUndecided } from '../project/verdict/obligations.ts';
export { compilePatterns } from '../workspace/patterns.ts';
export { createProject } from './host-spelling.ts';
export { pageOf };

/** Parses JavaScript or TypeScript to ESTree with parents, comments and tokens. @throws ParseError */
export const parse = (path: string, text: string): Program =>
  parseFile(javascriptFrontend(parseJavaScript), path, text).sourceCode.ast;

/** By name, without the prefix. */
export const RULES = Object.fromEntries(
  RULE_DEFINITIONS.map(({ name, description, preset, level, fix }) => [
    name,
    { description, preset, level: level ?? ('error' as const), fix, url: pageOf(name, 'en') },
  ]),
);
