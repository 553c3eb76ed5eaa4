/** `node test/bench/editor-agreement.ts PROJECT…`: compares the editor's scan with `lockproof check` on the same files. */
import { basename, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ScanProgress, ScanRequest } from '../../extension/src/protocol/messages.ts';
import { LanguageServer } from '../extension/support/language-server.ts';
import type { CheckJson } from '../support/hosts/command-line.ts';
import { checkCommand, root, timeNode } from './check-timing.ts';

async function listScanFindings(project: string, files: readonly string[]): Promise<string[]> {
  const server = await LanguageServer.start(project);
  const findings: string[] = [];
  server.connection.onProgress(ScanProgress, 'scan', ({ results }) => {
    for (const { uri, diagnostics } of results)
      for (const { range, code } of diagnostics)
        findings.push(
          [relative(project, fileURLToPath(uri)), range.start.line + 1, range.start.character + 1, code].join(
            ' ',
          ),
        );
  });
  const uris = files.map((file) => pathToFileURL(resolve(project, file)).href);
  await server.connection.sendRequest(ScanRequest, { uris, partialResultToken: 'scan' });
  await server.stop();
  return findings;
}

for (const project of process.argv.slice(2).map((path) => resolve(path))) {
  const { findings, outcomes } = JSON.parse(
    timeNode([...checkCommand(root), '--json'], project).stdout,
  ) as CheckJson;
  const ofCheck = findings.map(({ file, line, column, rule }) => [file, line, column, rule].join(' '));
  const ofScan = await listScanFindings(
    project,
    outcomes.map(({ file }) => file),
  );
  const differences = [
    ...ofCheck.filter((finding) => !ofScan.includes(finding)).map((finding) => `  only check: ${finding}`),
    ...ofScan.filter((finding) => !ofCheck.includes(finding)).map((finding) => `  only scan: ${finding}`),
  ];
  console.log(
    [`${basename(project)}: check ${ofCheck.length}, scan ${ofScan.length}`, ...differences].join('\n'),
  );
  if (differences.length > 0) process.exitCode = 1;
}
