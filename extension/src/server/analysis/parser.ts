/** A portable replacement for the project model's native parser. It accepts the same dialects. */
import { createRequire } from 'node:module';
import { ParseError, type ProjectOptions } from 'eslint-plugin-lockproof/project';
import { parse } from 'espree';
import type * as TypeScript from './typescript.ts';

type Parse = NonNullable<ProjectOptions['parser']>;
type Dialect = (text: string) => object;

const javascript =
  (sourceType: 'commonjs' | 'module'): Dialect =>
  (text) =>
    parse(text, {
      ecmaVersion: 'latest',
      sourceType,
      ecmaFeatures: { jsx: true },
      range: true,
      comment: true,
    });

/** TypeScript is most of the server's size, so its bundle loads on first use. */
const typescript =
  (extension: string): Dialect =>
  (text) =>
    (createRequire(__filename)('./typescript.js') as typeof TypeScript).parseTypeScript(
      text,
      `file.${extension}`,
    );

/** The TypeScript grammar also reads decorators and most Flow annotations in a `.js` file. */
function listDialects(path: string): Dialect[] {
  if (/\.[cm]?ts$/i.test(path)) return [typescript('ts'), typescript('tsx')];
  if (/\.tsx$/i.test(path)) return [typescript('tsx'), typescript('ts')];
  return [javascript('module'), javascript('commonjs'), typescript('tsx')];
}

/** The phase in `import source wasm from '…'`, `import defer * as …` and `import.source(…)`. In `import source from '…'`, the word is a name. */
const IMPORT_PHASE =
  /(?<=\bimport\s+)(?:source(?=\s+[\p{ID_Continue}$]+\s+from\s*['"])|defer(?=\s*\*))|(?<=(?<![\w$.])import)\.(?:source|defer)(?=\s*\()/gu;

/** Neither parser reads the source phase yet. Without its phase, an import declares the same name, and every node keeps its place. */
const blankImportPhases = (text: string): string =>
  text.replaceAll(IMPORT_PHASE, (phase) => ' '.repeat(phase.length));

export const parseScript: Parse = (text, path) => {
  const plain = blankImportPhases(text.replace(/^#!/, '//'));
  let firstError: (Error & { lineNumber?: number }) | undefined;
  for (const dialect of listDialects(path)) {
    try {
      return Object.assign(dialect(plain), {
        range: [0, text.length],
        ...(/\.c[jt]s$/i.test(path) && { sourceType: 'commonjs' }),
      }) as ReturnType<Parse>;
    } catch (error) {
      firstError ??= error as Error;
    }
  }
  throw new ParseError(firstError?.message ?? '', firstError?.lineNumber ?? null);
};
