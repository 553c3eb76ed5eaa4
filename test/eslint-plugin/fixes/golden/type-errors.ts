/** Compiles the TypeScript files of golden cases before and after their fixes, in memory and against the installed clients. */
import { posix } from 'node:path';
import type { Diagnostic } from 'typescript';
import type { Files } from '../fix-project.js';

export type Versions = Readonly<Record<'before' | 'after', Files>>;

/** Does not exist. It is inside the repository, so that imports of packages resolve. */
const ROOT = `${import.meta.dirname.replaceAll('\\', '/')}/compiled`;

/** The same mistake has either code, depending on whether the callee is overloaded. */
const [WRONG_ARGUMENT, NO_OVERLOAD] = [2345, 2769];

const isTypeScript = (name: string): boolean => /\.[cm]?tsx?$/.test(name);

/** A case may call functions that it does not declare, so only the errors that a fix adds count. */
export async function listNewTypeErrors(cases: ReadonlyMap<string, Versions>): Promise<string[]> {
  const texts = new Map<string, string>();
  for (const [name, versions] of cases)
    for (const [version, files] of Object.entries(versions))
      for (const [file, text] of Object.entries(files))
        if (isTypeScript(file)) texts.set(posix.join(ROOT, version, name.replaceAll('\\', '/'), file), text);
  if (texts.size === 0) return [];

  const { default: ts } = await import('typescript');
  const options = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    experimentalDecorators: true,
    types: ['node'],
    lib: ['lib.esnext.d.ts'],
    target: ts.ScriptTarget.ES2023,
    module: ts.ModuleKind.Preserve,
    moduleDetection: ts.ModuleDetectionKind.Force,
  };
  const host = ts.createCompilerHost(options);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  host.readFile = (path) => texts.get(path) ?? ts.sys.readFile(path);
  host.fileExists = (path) => texts.has(path) || ts.sys.fileExists(path);
  host.directoryExists = (path) =>
    path.startsWith(ROOT) ? !path.includes('node_modules', ROOT.length) : ts.sys.directoryExists(path);
  const program = ts.createProgram([...texts.keys()], options, host);
  const errorsIn = (path: string): readonly Diagnostic[] => {
    const file = program.getSourceFile(path);
    return file ? [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)] : [];
  };
  // A message may print a type that the fix has changed, so an error is known by its code and the first word that it marks.
  const identify = ({ code, file, start }: Diagnostic): string =>
    `${code === NO_OVERLOAD ? WRONG_ARGUMENT : code} ${/\w+/.exec(file?.text.slice(start) ?? '')?.[0] ?? ''}`;

  const fixedRoot = `${ROOT}/after/`;
  return [...texts.keys()]
    .filter((path) => path.startsWith(fixedRoot))
    .flatMap((path) => {
      const [name, errors] = [path.slice(fixedRoot.length), errorsIn(path)];
      const known = errors.length > 0 ? errorsIn(`${ROOT}/before/${name}`).map(identify) : [];
      return errors
        .filter((error) => !known.includes(identify(error)))
        .map(
          ({ code, messageText }) =>
            `${name}: TS${code} ${ts.flattenDiagnosticMessageText(messageText, ' ')}`,
        );
    });
}
