/** Finds the type errors that fixes have added to a checkout whose dependencies are not installed. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';

/** The errors for a module or its types that cannot be found, which a new import gets only because nothing is installed. */
const MISSING_MODULE_CODES = new Set([2307, 2580, 2591, 2792, 7016]);
const MISSING_BASE_CODE = 6053;
const MISSING_TEST_GLOBAL = /^Cannot find name '(?:expect|jest|vi)'/;

const NODE_TYPES = { types: ['node'], typeRoots: [join(import.meta.dirname, '../../node_modules/@types')] };

function readOptions(config: string | undefined): ts.CompilerOptions | undefined {
  const host = { ...ts.sys, readDirectory: () => [], onUnRecoverableConfigFileDiagnostic: () => undefined };
  const parsed = config === undefined ? undefined : ts.getParsedCommandLineOfConfigFile(config, {}, host);
  // A base configuration in a package is not installed, and the default for an old target would reject `import()`.
  const lacksBase = parsed?.errors.some(({ code }) => code === MISSING_BASE_CODE);
  return lacksBase ? { module: ts.ModuleKind.ESNext, ...parsed?.options } : parsed?.options;
}

/** Names an error by its file and code, because a fix moves its line. */
function listTypeErrors(folder: string, files: readonly string[]): string[] {
  const configOf = (file: string): string | undefined =>
    ts.findConfigFile(dirname(join(folder, file)), existsSync);
  return [...new Set(files.map(configOf))].flatMap((config) => {
    const group = files.filter((file) => configOf(file) === config && existsSync(join(folder, file)));
    const program = ts.createProgram(
      group.map((file) => join(folder, file)),
      { ...readOptions(config), ...NODE_TYPES, noEmit: true, skipLibCheck: true },
    );
    return group.flatMap((file) =>
      program
        .getSemanticDiagnostics(program.getSourceFile(join(folder, file)))
        .filter(({ code }) => !MISSING_MODULE_CODES.has(code))
        .filter(
          ({ messageText }) => !MISSING_TEST_GLOBAL.test(ts.flattenDiagnosticMessageText(messageText, ' ')),
        )
        .map(({ code }) => `${file} TS${code}`),
    );
  });
}

/** @param changedFiles relative to both folders */
export function listNewTypeErrors(
  original: string,
  fixed: string,
  changedFiles: readonly string[],
): string[] {
  const files = changedFiles.filter((file) => /\.[cm]?tsx?$/.test(file));
  const errors = listTypeErrors(fixed, files);
  if (errors.length === 0) return [];
  for (const old of listTypeErrors(original, files)) {
    if (errors.includes(old)) errors.splice(errors.indexOf(old), 1);
  }
  return errors;
}
