/** Analyses a file and describes its findings for an editor. */
import { basename, extname, join } from 'node:path';
import {
  pageOf,
  type FileSummary,
  type Finding,
  type Lock,
  type Role,
} from 'eslint-plugin-lockproof/project';
import { withoutPrefix } from '../../protocol/names.js';
import { textsIn } from '../texts.js';
import { formatMessage, toPlainText } from './messages.js';
import type { Context, Projects } from './projects.js';
import { describeRace } from './race.js';
import type { Analysis, EditorFinding, Target } from './types.js';

export interface Described {
  readonly record: Finding;
  readonly lock: Lock | undefined;
  readonly finding: EditorFinding;
}

/** @param target an open file is analysed even if it looks generated */
export async function analyze(projects: Projects, target: Target & { isOpen: boolean }): Promise<Analysis> {
  const context = projects.open(target.scope);
  const { summary, locks, described } = await describeFile(context, target.path, target.isOpen);
  return {
    outcome: summary.outcome,
    findings: described.map(({ finding }) => finding),
    hasLocks: summary.locks.length > 0,
    dependencies: summary.dependencies,
    doubt: findDoubt(context, summary, locks),
  };
}

export async function describeFile(
  context: Context,
  path: string,
  isOpen = true,
): Promise<{ summary: FileSummary; locks: Lock[]; described: Described[] }> {
  const { project, options } = context;
  const summary = await project.summarize(path, { ...options, explicit: isOpen });
  const needsJoin = summary.findings.length > 0 ? summary.findings.some(isSplit) : isOpen;
  const locks = needsJoin ? await project.locks([summary], options) : [];
  const counts = new Map<string, number>();
  const described = summary.findings.map((record) => {
    const name = [record.rule, record.outline?.pattern, record.race?.steps.at(-1)?.within].join(' ');
    const ordinal = counts.get(name) ?? 0;
    counts.set(name, ordinal + 1);
    const lock = isSplit(record) ? locks.find(({ id }) => id === record.lockId) : undefined;
    return { record, lock, finding: describeFinding(context, record, lock, `${name} ${ordinal}`) };
  });
  return { summary, locks, described };
}

/** True if the lock's acquire or release is not in the finding's file. */
const isSplit = ({ outline }: Finding): boolean =>
  outline !== null &&
  !['acquire', 'release'].every((role) => outline.steps.some((step) => step.role === role));

function describeFinding(
  context: Context,
  record: Finding,
  lock: Lock | undefined,
  id: string,
): EditorFinding {
  const { sources, scope } = context;
  const { rule, path, range, race } = record;
  const level = scope.levels[rule];
  const [firstLine = ''] = sources
    .textOf(path)
    .slice(...range)
    .split('\n', 1);
  return {
    id,
    rule,
    severity: level === 'hint' || level === 'info' ? level : record.severity,
    message: formatMessage(record, scope.language),
    range: sources.locate(record).range,
    underline: sources.locate({ path, range: [range[0], range[0] + firstLine.trimEnd().length] }).range,
    page: pageOf(withoutPrefix(rule), scope.language),
    related: listRelated(context, record, lock),
    race: race && describeRace(context, { ...record, race }, lock),
  };
}

const RELATED_ROLES: Partial<Record<Role, EditorFinding['related'][number]['role']>> = {
  acquire: 'acquire',
  release: 'release',
  renew: 'renewal',
};

function listRelated(
  { sources }: Context,
  { path, range, outline }: Finding,
  lock: Lock | undefined,
): EditorFinding['related'] {
  const local = (outline?.steps ?? [])
    .filter((step) => step.range[1] <= range[0] || range[1] <= step.range[0])
    .map((step) => ({ ...step, path }));
  const remote = (lock?.uses ?? []).flatMap((use) => {
    const role = RELATED_ROLES[use.role];
    return role && use.path !== path ? [{ ...use, role }] : [];
  });
  return [...local, ...remote].map((step) => ({ role: step.role, ...sources.locate(step) }));
}

function findDoubt({ scope }: Context, { outcome }: FileSummary, locks: readonly Lock[]): string | null {
  const texts = textsIn(scope.language);
  if (outcome.status === 'partial') return toPlainText(outcome.message);
  const [elsewhere] = locks.flatMap(({ findings }) => findings);
  if (elsewhere) return texts.wrongElsewhere(`${basename(elsewhere.path)}:${elsewhere.line}`);
  const undecided = locks.find(({ verdict }) => verdict === 'undecided');
  if (undecided) return texts.undecided(undecided.keyPattern ?? undecided.key);
  const [hidden] = locks.flatMap(({ suppressed }) => suppressed);
  return hidden ? texts.suppressed(`${basename(hidden.path)}:${hidden.line}`) : null;
}

const SAMPLE = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function run(key) {
  if (!(await redis.set(key, 'locked', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}`;

/** Analyses a sample in the target's language: most of the first analysis is spent loading and compiling code. */
export async function warmUp(projects: Projects, { scope, path }: Target): Promise<void> {
  const { project, options } = projects.open({ ...scope, folders: [] });
  const sample = join(__dirname, `sample${extname(path)}`);
  project.setText(sample, SAMPLE);
  await project.summarize(sample, options);
}
