/** Ships tree-sitter and its grammars without their packages, which also bring native sources and install scripts. */
import { cpSync } from 'node:fs';
import { basename, join } from 'node:path';
import { locateWasm } from '../../eslint-plugin/src/install-folder.ts';

const PACKAGES = ['web-tree-sitter', 'tree-sitter-go', 'tree-sitter-java', 'tree-sitter-python'];

/** Returns the paths of the originals. */
export function copyGrammars(dist: string): string[] {
  const files = PACKAGES.map(locateWasm);
  for (const file of files) cpSync(file, join(dist, 'tree-sitter', basename(file)));
  return files;
}
