/** `node test/bench/check-agreement.ts PROJECT…`: compares `lockproof check` with ESLint and with the editor's scan. */
import { basename, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import parser from '@typescript-eslint/parser';
import { ESLint } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import { ScanProgress, ScanRequest, type ScannedFile } from '../../extension/src/protocol/messages.ts';
import { LanguageServer } from '../extension/support/language-server.ts';
import type { CheckJson } from '../support/hosts/command-line.ts';
import { checkCommand, root, timeNode } from './check-timing.ts';

const isScript = ({ file }: { file: string }): boolean => /\.[cm]?[jt]sx?$/.test(file);

async function listEslintFindings(cwd: string, files: readonly string[]): Promise<string[]> {
  const eslint = new ESLint({
    cwd,
    overrideConfigFile: true,
    overrideConfig: [
      { files: ['**/*.{js,jsx,cjs,mjs,ts,tsx,cts,mts}'], languageOptions: { parser } },
      lockproof.configs.recommended,
      { settings: { lockproof: { fixes: 'none' } } },
    ],
    passOnNoPatterns: true,
  });
  return (await eslint.lintFiles([...files])).flatMap(({ filePath, messages }) =>
    messages
      .filter(({ ruleId }) => ruleId?.startsWith('lockproof/'))
      .map(({ line, column, ruleId }) => [relative(cwd, filePath), line, column, ruleId].join(' ')),
  );
}

/** The editor words its messages differently, so only places and rules are compared. */
async function listEditorFindings(cwd: string, files: readonly string[]): Promise<string[]> {
  const server = await LanguageServer.start(cwd);
  const scanned: ScannedFile[] = [];
  try {
    server.connection.onProgress(ScanProgress, 'scan', ({ results }) => {
      scanned.push(...results);
    });
    const uris = files.map((path) => pathToFileURL(path).href);
    await server.connection.sendRequest(ScanRequest, { uris, partialResultToken: 'scan' });
  } finally {
    await server.stop();
  }
  return scanned.flatMap(({ uri, diagnostics }) =>
    diagnostics.map(({ range: { start }, code }) =>
      [relative(cwd, fileURLToPath(uri)), start.line + 1, start.character + 1, code].join(' '),
    ),
  );
}

const listMissing = (findings: readonly string[], others: readonly string[], label: string): string[] =>
  findings.filter((finding) => !others.includes(finding)).map((finding) => `  ${label}: ${finding}`);

for (const project of process.argv.slice(2).map((path) => resolve(path))) {
  const { findings, outcomes } = JSON.parse(
    timeNode([...checkCommand(root), '--json'], project).stdout,
  ) as CheckJson;
  const ofCheck = findings
    .filter(isScript)
    .map(({ file, line, column, rule }) => [file, line, column, rule].join(' '));
  const files = outcomes
    .filter(isScript)
    .filter(({ status }) => status !== 'skipped')
    .map(({ file }) => resolve(project, file));
  const views = {
    ESLint: await listEslintFindings(project, files),
    editor: await listEditorFindings(project, files),
  };
  const differences = Object.entries(views).flatMap(([name, found]) => [
    ...listMissing(ofCheck, found, `missing in ${name}`),
    ...listMissing(found, ofCheck, `only in ${name}`),
  ]);
  const counts = `check ${ofCheck.length}, ESLint ${views.ESLint.length}, editor ${views.editor.length}`;
  console.log([`${basename(project)}: ${counts}`, ...differences].join('\n'));
  if (differences.length > 0) process.exitCode = 1;
}
