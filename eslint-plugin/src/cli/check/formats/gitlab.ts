/** GitLab's Code Quality report: https://docs.gitlab.com/ci/testing/code_quality/ */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CONFIG_FILE } from '../../../api/index.ts';
import { ancestorsOf, relativePath } from '../../shared/paths.ts';
import type { Run } from '../run.ts';
import { listAnnotations } from './annotations.ts';
import { createFingerprinter } from './fingerprint.ts';

/**
 * The project around the working folder. A finding has only one fingerprint here, and the jobs of a repository's packages have
 * stored theirs from the package's folder, so the repository's root cannot serve for all.
 */
function findProjectFolder({ analyzer: { setup } }: Run): string {
  const isProject = (folder: string): boolean =>
    ['package.json', 'go.mod', 'pom.xml', 'pyproject.toml', CONFIG_FILE].some((name) =>
      existsSync(join(folder, name)),
    );
  return ancestorsOf(process.cwd(), setup.root).find(isProject) ?? setup.root;
}

export function toGitlab(run: Run): object[] {
  const { analyzer } = run;
  const fingerprint = createFingerprinter(findProjectFolder(run));
  return listAnnotations(run).map(({ finding, place, message }) => ({
    description: message,
    check_name: finding.rule,
    fingerprint: fingerprint(finding),
    severity: finding.severity === 'error' ? 'critical' : 'minor',
    location: {
      path: relativePath(place.path, analyzer.setup.root),
      lines: { begin: place.line, end: place.endLine },
    },
  }));
}
