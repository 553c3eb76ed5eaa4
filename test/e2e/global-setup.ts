/** Prepares the VS Code server and the browser, finds the packed extension, and packs the ESLint stand-in. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { TestProject } from 'vitest/node';
import { findTool } from '../../scripts/tools/find-tool.ts';
import { buildProject } from '../support/project.ts';

export interface Places {
  /** Folder of the prepared VS Code server. */
  readonly vscode: string;
  /** The browser's executable. */
  readonly browser: string;
  /** The extension as it is shipped. */
  readonly vsix: string;
  /** An extension that shows what ESLint reports, packed. */
  readonly eslint: string;
  /** Where the pictures go that a test takes. */
  readonly pictures: string;
  /** Where a picture of each window goes whose test failed: never among those of the READMEs. */
  readonly failures: string;
}

declare module 'vitest' {
  export interface ProvidedContext {
    /** Which VS Code the project runs in. */
    line: string;
    places: Places;
  }
}

const root = resolve(import.meta.dirname, '../..');

export default async function setup(project: TestProject): Promise<() => void> {
  const { line } = project.getProvidedContext();
  const answer = execFileSync(process.execPath, [`${root}/scripts/setup/e2e.mjs`, line], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const { vscode, browser } = JSON.parse(answer) as Pick<Places, 'vscode' | 'browser'>;
  const { folder: packed, remove } = buildProject();
  const failures = join(root, 'artifacts', line);
  const pictures = process.env.PICTURES ?? failures;
  for (const folder of [failures, pictures]) mkdirSync(folder, { recursive: true });
  project.provide('places', {
    vscode,
    browser,
    vsix: findVsix(),
    eslint: await pack('eslint-stand-in', packed),
    pictures,
    failures,
  });
  return remove;
}

function findVsix(): string {
  const manifest = readFileSync(`${root}/extension/package.json`, 'utf8');
  const { name, version } = JSON.parse(manifest) as { name: string; version: string };
  const vsix = `${root}/extension/${name}-${version}.vsix`;
  if (!existsSync(vsix)) throw new Error(`${vsix} is missing; run \`npm run package -w extension\` first`);
  return vsix;
}

async function pack(name: string, folder: string): Promise<string> {
  const vsix = join(folder, `${name}.vsix`);
  const options = ['--no-dependencies', '--allow-missing-repository', '--skip-license', '--out', vsix];
  execFileSync(await findTool('vsce'), ['package', ...options], {
    cwd: join(import.meta.dirname, 'extensions', name),
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return vsix;
}
