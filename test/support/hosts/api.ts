/** Opens a project through the API that the command line, ESLint and the editor share. */
import { relative } from 'node:path';
import {
  createProject,
  languageOfFile,
  type Location,
  type ProjectOptions,
} from 'eslint-plugin-lockproof/project';
import { projectForTest, type Contents } from '../project.ts';

export function setUp(files: Contents, options: Partial<ProjectOptions> = {}) {
  const { folder: root, at, write } = projectForTest(files);
  const project = createProject({ root, ...options });
  const summarize = (name: string) => project.summarize(at(name));
  return {
    root,
    project,
    at,
    write,
    summarize,
    place: ({ path, line }: Location) => `${relative(root, path)}:${line}`,
    findings: async (name: string) =>
      (await summarize(name)).findings.map(({ line, messageId }) => `${line} ${messageId}`),
    locks: async (names = Object.keys(files).filter((name) => languageOfFile(name))) =>
      project.locks(await Promise.all(names.map(summarize))),
  };
}

/** The first finding of a rule in a project of one file. */
export async function findingOf(rule: string, text: string) {
  const { findings } = await setUp({ 'stock.mjs': text }, { preset: 'all' }).summarize('stock.mjs');
  const finding = findings.find((each) => each.rule === `lockproof/${rule}`);
  if (!finding) throw new Error(`no finding of ${rule} among ${findings.map((each) => each.rule).join()}`);
  return finding;
}
