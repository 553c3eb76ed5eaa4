/** Projects that depend on given versions of a client. */
import { mkdirSync } from 'node:fs';
import { projectForSuite } from '../../support/project.ts';

/** A file in a project that has these dependencies. */
export function inProject(dependencies: Record<string, string>): string {
  const { at } = projectForSuite({ 'package.json': JSON.stringify({ dependencies }) });
  mkdirSync(at('src'));
  return at('src/file.ts');
}
