/** Stores the baselines that a release writes for the faulty helpers, so that their tests need no git history. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { FAULTS, writeProject, type Fault } from './faulty-helpers.js';

function recordBaseline(program: string, fault: Fault): unknown {
  const cwd = mkdtempSync(join(tmpdir(), 'lockproof-baseline-'));
  try {
    for (const [name, text] of Object.entries({ 'package.json': '{}', ...writeProject(fault) })) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text);
    }
    execFileSync(process.execPath, [program, 'check', '--baseline', 'known.json'], { cwd });
    return JSON.parse(readFileSync(join(cwd, 'known.json'), 'utf8'));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

export function recordBaselines(commit: string, checkout: string): void {
  const program = resolve(checkout, 'runtime/bin/lockproof.js');
  const lines = (Object.keys(FAULTS) as Fault[]).map(
    (fault) => `  "${fault}": ${JSON.stringify(recordBaseline(program, fault))}`,
  );
  writeFileSync(
    join(import.meta.dirname, `../../test/runtime/cli/fixtures/baselines/${commit}-faults.json`),
    `{\n${lines.join(',\n')}\n}\n`,
  );
}
