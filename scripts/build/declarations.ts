/** Ships the declarations that a package's entries need, and no others. */
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = join(import.meta.dirname, '../..');

/** The compiler writes the declarations of `ROOT/PATH.ts` to `DECLARATIONS/PATH.d.ts`. */
const DECLARATIONS = join(ROOT, 'node_modules/.cache/tsbuild');

/** A module of this repository, in the two forms in which the compiler names one. */
const OWN_IMPORT = /(?<=(?:from |import\(?\s?)["'])(?:\.[^"']+\.ts|lockproof-engine[^"']*)(?=["'])/g;

/** Writes what the projects and their references emit. Only `npm run typecheck` checks them. */
export function compile(...projects: string[]): void {
  // tsc compares the content only of sources that are newer than its record, and a restored file may be older.
  for (const record of globSync('**/*.tsbuildinfo', { cwd: DECLARATIONS }))
    utimesSync(join(DECLARATIONS, record), 1, 1);
  const args = ['node_modules/typescript-7/bin/tsc', '--build', '--noCheck', ...projects];
  execFileSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit' });
}

/**
 * Copies the compiled declarations of `entries`, and of all that they import.
 * @param base the folder of sources that `destination` mirrors
 */
export function copyDeclarations(entries: readonly string[], base: string, destination: string): void {
  const sources = new Set(entries);
  for (const source of sources) {
    const declarations = source.replace(/ts$/, 'd.ts');
    const compiled = readFileSync(join(DECLARATIONS, relative(ROOT, declarations)), 'utf8');
    const text = compiled.replaceAll(OWN_IMPORT, (specifier) => {
      const imported = specifier.startsWith('.')
        ? resolve(dirname(source), specifier)
        : fileURLToPath(import.meta.resolve(specifier));
      sources.add(imported);
      const path = relative(dirname(source), imported).replaceAll(sep, '/').replace(/ts$/, 'js');
      return path.startsWith('.') ? path : `./${path}`;
    });
    const copy = join(destination, relative(base, declarations));
    mkdirSync(dirname(copy), { recursive: true });
    writeFileSync(copy, text);
  }
}
