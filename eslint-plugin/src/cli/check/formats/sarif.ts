/** SARIF 2.1.0 for code scanning: https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html */
import { readFileSync } from 'node:fs';
import { isAbsolute, join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { RULES, type Location, type Lock } from '../../../api/index.ts';
import { parseExplanation } from '../../explain/page.ts';
import { relativePath } from '../../shared/paths.ts';
import { runningLockproof } from '../../shared/project.ts';
import { VERSION } from '../../../support/version.ts';
import { mapRepairs } from '../repairs.ts';
import {
  countLocks,
  hasFailed,
  listIncomplete,
  listUndecided,
  ruleName,
  type ReportedFinding,
} from '../result.ts';
import type { Run } from '../run.ts';
import { listAnnotations } from './annotations.ts';
import { createFingerprinter } from './fingerprint.ts';
import { summarizeRepair } from './repair.ts';
import { describeDoubt } from './wording.ts';

const MAX_RELATED_LOCATIONS = 20;

export function toSarif(run: Run): object {
  const { result, analyzer } = run;
  const rules = Object.entries(RULES).map(([name, rule]) => toRule(name, rule));
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: { driver: { name: 'Lockproof', version: VERSION, rules } },
        originalUriBaseIds: { ROOT: { uri: pathToFileURL(join(analyzer.setup.root, sep)).href } },
        columnKind: 'utf16CodeUnits',
        invocations: [
          { executionSuccessful: !hasFailed(result), toolExecutionNotifications: toNotifications(run) },
        ],
        results: toResults(run),
        properties: { locks: countLocks(result, run.options) },
      },
    ],
  };
}

/** The rule's page is a file of this machine, so the report carries its text instead of a link. */
function toRule(name: string, { description, url }: (typeof RULES)[string]): object {
  const { why, right } = parseExplanation(readFileSync(new URL(url), 'utf8'));
  const command = `${runningLockproof(process.cwd())} explain ${name}`;
  return {
    id: `lockproof/${name}`,
    shortDescription: { text: description.en },
    fullDescription: { text: why },
    help: {
      text: `${why}\n\n${right}\n${command}`,
      markdown: `${why}\n\n\`\`\`\n${right}\`\`\`\n\n\`${command}\``,
    },
  };
}

/** A single brace starts a placeholder (section 3.11.5), as the hash tag in `order:{0}` would. */
const toMessage = (text: string): object => ({ text: text.replaceAll(/[{}]/g, '$&$&') });

function toResults(run: Run): object[] {
  const { result, texts } = run;
  // Version 1 depends on the working folder. It stays, so that stored results keep matching.
  const [v1, v2] = [createFingerprinter(process.cwd()), createFingerprinter(run.analyzer.setup.root)];
  const uses = new Map<string | null, Lock['uses']>(result.locks.map((lock) => [lock.id, lock.uses]));
  const repairs = mapRepairs(run);
  const describe = (finding: ReportedFinding, message: string): string => {
    const repair = repairs.get(finding);
    return repair ? texts.check.withSentence(message, summarizeRepair(repair, finding, run)) : message;
  };
  return listAnnotations(run).map(({ finding, place, message }) => ({
    ruleId: finding.rule,
    ruleIndex: Object.keys(RULES).indexOf(ruleName(finding)),
    level: finding.severity,
    message: toMessage(describe(finding, message)),
    locations: [toLocation(place, run)],
    relatedLocations: uses
      .get(finding.lockId)
      ?.slice(0, MAX_RELATED_LOCATIONS)
      .map((use, id) => ({ id, message: toMessage(texts.check.roles[use.role]), ...toLocation(use, run) })),
    partialFingerprints: { 'lockproof/v1': v1(finding), 'lockproof/v2': v2(finding) },
    properties: { fix: finding.fix?.kind },
  }));
}

const toNotifications = (run: Run): object[] => [
  ...listIncomplete(run.result).map(({ path, message }) => ({
    level: 'warning',
    message: toMessage(message),
    locations: [{ physicalLocation: { artifactLocation: toArtifact(path, run) } }],
  })),
  ...listUndecided(run.result).map((lock) => ({
    level: 'note',
    message: toMessage(describeDoubt(lock, run)),
    locations: lock.uses.slice(0, 1).map((use) => toLocation(use, run)),
  })),
];

const toLocation = ({ path, line, column, endLine, endColumn }: Location, run: Run): object => ({
  physicalLocation: {
    artifactLocation: toArtifact(path, run),
    region: { startLine: line, startColumn: column, endLine, endColumn },
  },
});

function toArtifact(path: string, { analyzer }: Run): object {
  const file = relativePath(path, analyzer.setup.root);
  if (file.startsWith('../') || isAbsolute(file)) return { uri: pathToFileURL(path).href };
  return { uri: file.split('/').map(encodeURIComponent).join('/'), uriBaseId: 'ROOT' };
}
