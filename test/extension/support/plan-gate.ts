/** Holds a plan just before its end, for as long as a test needs. The project gets a formatter that waits for the test. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Project } from '../../support/project.ts';
import { until } from '../../support/until.ts';

const FORMATTER = `const { existsSync, writeFileSync } = require('node:fs');
exports.resolveConfig = async () => ({});
exports.format = async (text) => {
  if (existsSync(__dirname + '/hold')) writeFileSync(__dirname + '/reached', '');
  while (existsSync(__dirname + '/hold')) await new Promise((resolve) => setTimeout(resolve, 20));
  return text;
};
`;

interface PlanGate {
  /** Waits until a plan is held. */
  readonly reached: () => Promise<void>;
  readonly release: () => void;
}

/** Call it before the server first looks at the project. The formatter runs only in a trusted workspace. */
export function addPlanGate({ write }: Pick<Project, 'write'>): void {
  write('.prettierrc', '{}');
  write('node_modules/prettier/index.js', FORMATTER);
}

export function holdPlans({ folder, write }: Pick<Project, 'folder' | 'write'>): PlanGate {
  const flag = (name: string): string => join(folder, 'node_modules/prettier', name);
  const release = (): void => {
    for (const name of ['hold', 'reached']) rmSync(flag(name), { force: true });
  };
  write('node_modules/prettier/hold', '');
  onTestFinished(release);
  return { reached: () => until('a plan is held', () => existsSync(flag('reached'))), release };
}
