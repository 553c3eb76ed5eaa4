/** GitLab's Code Quality report: https://docs.gitlab.com/ci/testing/code_quality/ */
import { relativePath } from '../../paths.js';
import type { Run } from '../run.js';
import { createFingerprinter } from './fingerprint.js';

export function toGitlab({ result, analyzer }: Run): object[] {
  const fingerprint = createFingerprinter();
  return result.findings.map((finding) => ({
    description: finding.message,
    check_name: finding.rule,
    fingerprint: fingerprint(finding),
    severity: finding.severity === 'error' ? 'critical' : 'minor',
    location: {
      path: relativePath(finding.path, analyzer.setup.root),
      lines: { begin: finding.line, end: finding.endLine },
    },
  }));
}
