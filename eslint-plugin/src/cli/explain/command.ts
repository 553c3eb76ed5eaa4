/** `lockproof explain`: the short form of a rule's page, or the list of rules. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { languageOfFile, LANGUAGES, needsFrontend, pageOf, RULES, type LanguageId } from '../../api/index.ts';
import { languageOf } from '../../support/text.ts';
import { defineCommand, type Output } from '../command.ts';
import { EXIT, limitArguments, Problem } from '../shared/command.ts';
import { formatCommand } from '../shared/invocation.ts';
import { ancestorsOf, relativePath } from '../shared/paths.ts';
import { rowsOf, wrapped } from '../shared/terminal.ts';
import type { Texts } from '../texts.ts';
import { parseExplanation, readGuide } from './page.ts';

const BUILD_FILES: readonly (readonly [LanguageId, ...string[]])[] = [
  ['go', 'go.mod'],
  ['java', 'pom.xml', 'build.gradle', 'build.gradle.kts'],
  ['python', 'pyproject.toml', 'requirements.txt', 'setup.py'],
  ['typescript', 'package.json'],
];

export const command = defineCommand({}, (call) => {
  const { paths, terminal, texts } = call;
  limitArguments(call, 2);
  const [ruleArgument, languageArgument] = paths;
  if (ruleArgument === undefined) {
    listRules(call);
    return EXIT.fine;
  }
  const path = findPage(ruleArgument.replace(/^lockproof\//, ''), texts);
  const language = languageArgument === undefined ? detectLanguage() : readLanguage(languageArgument, texts);
  const explanation = parseExplanation(readFileSync(path, 'utf8'));
  const { rule, description, why } = explanation;
  const { right } = needsFrontend(language) ? parseExplanation(readGuide(language)) : explanation;
  const page = relativePath(path);
  terminal.say(`${terminal.styled('bold', rule)}: ${description}`);
  terminal.say(`\n${wrapped(why, '', terminal.width)}`);
  terminal.say(`\n${texts.explain.right}\n\n${right}`);
  terminal.say(texts.explain.more(page));
  if (terminal.json) terminal.result({ rule, description, why, right, page, language });
  return EXIT.fine;
});

/** By preset, each of which includes the rules of those before it. */
function listRules({ terminal, texts }: Output): void {
  const rules = Object.entries(RULES)
    .map(([rule, { description, preset }]) => ({
      rule,
      description: description[languageOf(texts.language)],
      preset,
    }))
    .sort((a, b) => a.rule.localeCompare(b.rule));
  if (terminal.json) terminal.result({ rules });
  for (const [preset, heading] of Object.entries(texts.explain.presets)) {
    const rows = rules
      .filter((each) => each.preset === preset)
      .map(({ rule, description }) => [rule, description] as const);
    if (rows.length > 0) terminal.say([terminal.styled('bold', heading), ...rowsOf(rows), ''].join('\n'));
  }
  terminal.say(texts.explain.oneRule(formatCommand('explain', 'RULE')));
}

function findPage(rule: string, texts: Texts): string {
  const names = Object.keys(RULES).sort().join(', ');
  if (!Object.hasOwn(RULES, rule)) throw new Problem(texts.explain.noRule(rule, names));
  return fileURLToPath(pageOf(rule, languageOf(texts.language)));
}

/** Accepts a language, an extension, or a finding's position. */
function readLanguage(argument: string, texts: Texts): LanguageId {
  const ids = Object.keys(LANGUAGES) as LanguageId[];
  const name = argument.toLowerCase().replace(/(?::\d+)+$/, '');
  const language = ids.find((id) => id === name) ?? languageOfFile(`file.${name}`);
  if (language === null) throw new Problem(texts.invalidChoice('explain', argument, ids.join(', ')));
  return language;
}

function detectLanguage(): LanguageId {
  for (const folder of ancestorsOf(process.cwd())) {
    const match = BUILD_FILES.find(([, ...files]) => files.some((file) => existsSync(join(folder, file))));
    if (match) return match[0];
  }
  return 'typescript';
}
