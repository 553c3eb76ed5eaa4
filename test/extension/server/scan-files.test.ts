/** A scan reads the files that `lockproof check` does. */
import { execFileSync } from 'node:child_process';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { ListFilesRequest } from '../../../extension/src/protocol/messages.ts';
import { LanguageServer } from '../support/language-server.ts';
import { createProject } from '../support/project.ts';

it('lists a committed file that .gitignore matches, and no other ignored or vendored one', async () => {
  const { folder, write, remove } = createProject();
  onTestFinished(remove);
  write('.gitignore', 'build/\n');
  for (const name of ['build/committed.js', 'build/output.js', 'chart.min.js', 'src/a b.py']) write(name, '');
  write('bin/sweep', '#!/usr/bin/env node\n');
  execFileSync('git', ['init', '--quiet'], { cwd: folder });
  execFileSync('git', ['add', '--force', 'build/committed.js'], { cwd: folder });
  const server = await LanguageServer.start([folder, `${folder}/src`]);
  onTestFinished(async () => {
    await server.stop();
  });
  const uris = await server.connection.sendRequest(ListFilesRequest);
  expect(uris.map((uri) => relative(folder, fileURLToPath(uri)))).toEqual([
    'bin/sweep',
    'build/committed.js',
    'src/a b.py',
    'stock.ts',
  ]);
});
