/** `lockproof report`: an anonymised excerpt to paste into a bug report. */
import { existsSync, readFileSync } from 'node:fs';
import { extname, resolve } from 'node:path';
import {
  canonicalPath,
  createProject,
  languageOfFile,
  LANGUAGES,
  needsFrontend,
  pageOf,
  RULES,
  type FileSummary,
  type LanguageId,
} from '../../api/index.ts';
import { languageOf } from '../../support/text.ts';
import { readEslintConfigs } from '../check/eslint-config.ts';
import { listCalls } from '../check/result.ts';
import { defineCommand } from '../command.ts';
import { EXIT, limitArguments, Problem } from '../shared/command.ts';
import { readGuide } from '../explain/page.ts';
import { VERSION } from '../../support/version.ts';
import { selectExcerpt } from './excerpt.ts';
import { anonymizeTokens } from './names.ts';
import { tokenize } from './tokens.ts';

const FLAGS = { 'no-eslint-config': { type: 'boolean' } } as const;

export const command = defineCommand(FLAGS, async ({ paths, values, terminal, texts }) => {
  limitArguments({ paths, texts }, 1);
  const [, file, lineText] = /^(.+?):(\d+)(?::\d+)?$/.exec(paths[0] ?? '') ?? [];
  if (file === undefined) throw new Problem(texts.notOneFile(texts.report.place));
  if (!existsSync(file)) throw new Problem(texts.noFile(file));
  const trustsProject = !values['no-eslint-config'];
  const [path, line] = [canonicalPath(resolve(file)), Number(lineText)];
  const { configs } = await readEslintConfigs(trustsProject ? [path] : [], texts);
  const project = createProject({
    root: canonicalPath(process.cwd()),
    preset: 'all',
    language: languageOf(texts.language),
    configFor: () => ({ settings: { ...configs.get(path)?.settings, tests: true } }),
  });
  const summary = await project.summarize(path, { explicit: true });
  const { outcome } = summary;
  if (outcome.status === 'failed' || outcome.status === 'skipped')
    throw new Problem(texts.report.notRead(file, outcome.message));
  const source = project.read(path)?.text ?? '';
  const lineMatch = [...source.matchAll(/.*(?:\r\n|[^]|$)/g)][line - 1];
  if (!lineMatch?.[0].trim()) throw new Problem(texts.report.nothingThere(line));
  const language = languageOfFile(path, source) ?? 'javascript';
  const code = anonymize(source, [lineMatch.index, ...listLockOffsets(summary, line)], language);

  // The excerpt is analysed outside the project, so that it must reproduce the finding alone and no message names a real file.
  const extension = extname(path) || `.${LANGUAGES[language].extensions[0]}`;
  // A script's name is evidence that it belongs to a lock.
  const name = language === 'lua' ? 'lock' : 'excerpt';
  const excerpt = resolve(`/lockproof-report/${name}${extension}`);
  project.setText(excerpt, code);
  const rules = new Set(summary.findings.filter((finding) => finding.line === line).map(({ rule }) => rule));
  const findings = (await project.summarize(excerpt, { explicit: true })).findings
    .filter(({ rule }) => rules.has(rule))
    .map((finding) => `${finding.line}: ${finding.rule}: ${finding.message}`);

  terminal.say(
    [`\`\`\`${extension.slice(1)}`, code, '```', '', ...findings, `lockproof ${VERSION}`].join('\n'),
  );
  if (terminal.json) terminal.result({ code, findings, version: VERSION, language });
  if (findings.length === 0)
    terminal.aside(`\n${rules.size === 0 ? texts.report.silent : texts.report.notReproduced}`);
  terminal.aside(`\n${texts.report.next}`);
  return EXIT.fine;
});

/** The offsets of all calls in the file that belong to a lock on this line. */
function listLockOffsets({ path, locks, findings }: FileSummary, line: number): number[] {
  return locks.flatMap((lock) => {
    const own = findings.filter(({ lockId }) => lockId === lock.id);
    const places = [...listCalls(lock), ...own].filter((place) => place.path === path);
    return places.some((place) => place.line === line) ? places.map(({ range }) => range[0]) : [];
  });
}

/** The words of our own pages are public, so they stay. */
function anonymize(source: string, offsets: readonly number[], language: LanguageId): string {
  const pages = Object.keys(RULES).map((rule) => readFileSync(new URL(pageOf(rule, 'en')), 'utf8'));
  const publicTexts = needsFrontend(language) ? [...pages, readGuide(language)] : pages;
  return anonymizeTokens(selectExcerpt(tokenize(source, language), offsets), language, publicTexts)
    .replace(/[ \t]+$/gm, '')
    .replace(/\n{3,}/g, '\n\n')
    .trim();
}
