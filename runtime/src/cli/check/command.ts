/** `lockproof check`: the linter without a config. */
import { existsSync } from 'node:fs';
import { defineCommand, EXIT, Problem, type Exit } from '../command.js';
import { repositoryOf, writeInto } from '../project.js';
import type { Texts } from '../texts/index.js';
import { readBaseline, withBaseline } from './baseline.js';
import { toGitlab } from './gitlab.js';
import { chosenLanguages } from './languages.js';
import { lint, lintAgain, type Linted } from './lint.js';
import { asJson, sayFinding, sayInOneLine, sayResult, type Result } from './print.js';
import { applyRepairs, planRepairs } from './repair.js';
import { toSarif, type Rule } from './sarif.js';
import { loadTools, type Tools } from './tools.js';

const PRESETS = ['recommended', 'strict', 'all'] as const;

export const command = defineCommand(
  {
    fix: { type: 'boolean' },
    'fix-dry-run': { type: 'boolean' },
    languages: { type: 'string', value: 'go,java,python' },
    preset: { type: 'string', value: PRESETS.join('|') },
    format: { type: 'string', value: 'agent' },
    baseline: { type: 'string', value: 'FILE' },
    sarif: { type: 'string', value: 'FILE' },
    gitlab: { type: 'string', value: 'FILE' },
  },
  async (call) => {
    const { texts, terminal, values, paths } = call;
    const folder = process.cwd();
    const root = repositoryOf(folder);
    const preset = PRESETS.find((name) => name === (values.preset ?? 'recommended'));
    if (!preset) throw new Problem(texts.check.noPreset(String(values.preset), PRESETS.join(', ')));
    const forAgent = values.format === 'agent';
    if (values.format !== undefined && !forAgent) throw new Problem(texts.check.noFormat(values.format));
    const { baseline } = values;
    const known = baseline === undefined ? null : readBaseline(baseline, texts);
    const tools = await loadTools(texts);
    const languages = chosenLanguages(tools, values.languages, texts);
    const isDry = values['fix-dry-run'] ?? false;
    const fix = !isDry && (values.fix ?? false);
    if (!forAgent) {
      terminal.sayFirst([
        [
          texts.reads,
          texts.check.files(
            paths,
            languages.map((name) => tools.languages[name]?.name ?? name),
          ),
        ],
        [texts.writes, written({ ...values, fix }, texts) || texts.nothing],
      ]);
    }
    const scope = { preset, languages, folder, root };
    const first = await lint(tools, { ...scope, paths }, call);
    const plan = isDry || fix ? await planRepairs(tools, first, scope, call) : null;
    const repairs = plan && fix ? applyRepairs(plan, texts) : plan;
    const linted = repairs?.isWritten ? await lintAgain(tools, scope, first, repairs, call) : first;
    const result: Result = { ...linted, ...withBaseline(linted, baseline, known), repairs };
    const scan = { ...result, rules: rulesOf(tools), version: tools.version, folder, root };
    if (values.sarif !== undefined) writeReport(values.sarif, toSarif(scan));
    if (values.gitlab !== undefined) writeReport(values.gitlab, toGitlab(scan));
    if (terminal.json) terminal.result(asJson(result, texts));
    else sayResult(call, result, forAgent ? sayInOneLine : sayFinding);
    return exitOf(result);
  },
);

const writeReport = (file: string, report: object): void => {
  writeInto(file, `${JSON.stringify(report, null, 2)}\n`);
};

interface Writing {
  readonly fix: boolean;
  readonly baseline?: string | undefined;
  readonly sarif?: string | undefined;
  readonly gitlab?: string | undefined;
}

/** The files that will change, as people call them. */
const written = ({ fix, baseline, sarif, gitlab }: Writing, { check }: Texts): string =>
  [fix && check.repairedFiles, baseline !== undefined && !existsSync(baseline) && baseline, sarif, gitlab]
    .filter(Boolean)
    .join(', ');

/** What the rules may say, for code scanning. */
const rulesOf = ({ plugin }: Tools): Rule[] =>
  Object.entries(plugin.rules).map(([name, { meta }]) => ({
    id: `lockproof/${name}`,
    description: meta?.docs?.description ?? name,
    url: meta?.docs?.url,
  }));

/** Findings count before what could not be read. */
export function exitOf({ findings, unread, untyped }: Linted): Exit {
  if (findings.length > 0) return EXIT.found;
  return unread.length + untyped.length > 0 ? EXIT.failed : EXIT.fine;
}
