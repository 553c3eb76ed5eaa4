/** Lockproof's verdict on a program, with the default preset. */
import { mkdtempDisposableSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createProject, type Finding, type Lock } from 'eslint-plugin-lockproof/project';
import { withClients, type Files } from './seeds.ts';

export interface Verdict {
  readonly kind: 'pass' | 'reported' | 'undecided' | 'unlisted';
  /** True if an error says that an obligation fails. Other findings may concern what the oracle does not try, such as an outage. */
  readonly refutes: boolean;
  /** The findings, and the obligations that are not shown. */
  readonly details: string;
}

const MANIFEST = {
  type: 'module',
  dependencies: { ioredis: '^5.0.0', lockproof: '*', redis: '^5.0.0', shop: '*' },
};

/** Each program gets a new project, so that a verdict does not depend on the programs before it. */
export async function analyse(files: Files): Promise<Verdict> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'lockproof-differential-'));
  const root = realpathSync(folder.path);
  const sources = Object.entries(withClients(files));
  writeFileSync(join(root, 'package.json'), JSON.stringify(MANIFEST));
  for (const [name, text] of sources) writeFileSync(join(root, name), text);
  const project = createProject({ root, language: 'en' });
  const summaries = await Promise.all(sources.map(([name]) => project.summarize(join(root, name))));
  return toVerdict(
    await project.locks(summaries),
    summaries.flatMap(({ findings }) => findings),
  );
}

function toVerdict(locks: readonly Lock[], findings: readonly Finding[]): Verdict {
  const open = locks.flatMap(({ obligations }) => obligations).filter(({ status }) => status !== 'shown');
  const reasons = open.map(({ name, status, basis, gaps }) => {
    const causes = status === 'assumed' ? basis.filter(({ isAssumption }) => isAssumption) : gaps;
    return [name, status, ...new Set(causes.map(({ kind }) => kind))].join(' ');
  });
  const reports = findings.map(({ severity, messageId }) => `${severity} ${messageId}`);
  return {
    kind: kindOf(locks, findings),
    refutes: open.some((row) => row.findings.some(({ severity }) => severity === 'error')),
    details: [...new Set([...reports, ...reasons])].join(', '),
  };
}

function kindOf(locks: readonly Lock[], findings: readonly Finding[]): Verdict['kind'] {
  const verdicts = locks.map(({ verdict }) => verdict);
  if (findings.length > 0 || verdicts.includes('wrong')) return 'reported';
  if (verdicts.includes('undecided')) return 'undecided';
  return locks.length > 0 ? 'pass' : 'unlisted';
}
