/** `eslint-plugin-lockproof/project`: the project model for command lines and editors. It needs neither ESLint nor TypeScript. */
import { dirname } from 'node:path';
import { pageOf } from '../support/page.js';
import { RULE_DEFINITIONS } from '../rules/index.js';
import type { Program } from '../support/types.js';
import { javascriptFrontend, parseFile } from '../frontends/parse/index.js';
import { parseJavaScript } from '../frontends/parse/javascript.js';
import { createProject } from './host-spelling.js';
import type { Project } from './project.js';

export type { Preset } from '../workspace/settings.js';
export type { Declined, Edit, FileChange, Fix, Rewrite } from '../fixes/result.js';
export { annotationFor, type Annotation } from '../semantic/syntax/annotations.js';
export { findCacheFolder } from '../workspace/cache-file.js';
export { canonicalPath } from '../workspace/canonical-path.js';
export { mapRange } from '../fixes/plan/apply.js';
export { formatChange } from '../fixes/format.js';
export { CONFIG_FILE } from '../workspace/config.js';
export { buildConfigSchema, validateSettings } from '../rules/config-schema.js';
export { isRenamed } from './baseline/callers.js';
export { quoteCode } from './baseline/candidates.js';
export { readConfiguredBaseline, type Acceptance } from './baseline/configured.js';
export {
  formatBaseline,
  pruneBaseline,
  readBaseline,
  type Entry as BaselineEntry,
} from './baseline/format.js';
export { subtractBaseline } from './baseline/subtract.js';
export type { CommentFault } from './comment-faults.js';
export type { CompletionOptions } from './complete-fix.js';
export { compareUrgency, groupDefects, joinByRepair, splitByFault, type Defect } from './defects.js';
export { leavesDecision, type Repair, type RepairStep } from '../fixes/repairs/index.js';
export { decode, encode, type FileContent, type FileEncoding } from '../workspace/encoding.js';
export { CancelledError, ConfigError, ParseError } from '../workspace/errors.js';
export { foldersAbove } from '../workspace/files.js';
export {
  languageOfFile,
  LANGUAGES,
  needsFrontend,
  type FrontendId,
  type LanguageId,
} from '../workspace/languages.js';
export { listHelperCallers } from '../project/helpers/helper-callers.js';
export { overlaps } from '../support/spans.js';
export { MAX_FILE_BYTES } from '../project/model.js';
export type { HostConfig, ProjectOptions, RequestOptions } from './options.js';
export type { Project };
export type * from '../project/records/index.js';
export { isAdvisory, isAssumption } from '../project/records/texts.js';
export { explainUndecided, type Doubt } from '../project/verdict/obligations.js';
export { isTracked } from '../workspace/tracked.js';
export { compilePatterns, isIgnored, isInstalledFolder, type PathMatcher } from '../workspace/walk.js';
export { createProject, pageOf };

/** For a host without a project. It reads the files from disk, whereas the project's method also knows unsaved texts. */
export const describeRepair: Project['describeRepair'] = (defect, language) =>
  createProject({ root: dirname(defect.findings[0].path) }).describeRepair(defect, language);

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
