/**
 * Joins the copies of a Lua script that separate fixes have written into several files. The script moves into their home: the module
 * with the Redis client that they already load. So no file is created, and modules load in the same order as before.
 */
import { extname } from 'node:path';
import { isClientPackage } from 'lockproof-engine/clients';
import { isDirective, specifierOf, syntaxOf } from '../fixes/javascript/import/syntax.ts';
import { followImports } from '../project/description/tests/test-files.ts';
import { asCode, prepend, removeStatement } from '../fixes/javascript/text/edits.ts';
import { exportFromCommonJs, importConstant } from '../fixes/javascript/text/move-constant.ts';
import { Names } from '../fixes/javascript/text/names.ts';
import { applyDraft, isGeneratorOutput } from '../fixes/plan/assess.ts';
import { decline, type DraftEdit } from '../fixes/draft/index.ts';
import type { FileChange } from '../fixes/result.ts';
import { modelOf } from '../project/cache/source-file.ts';
import { isEsModule, memberOf } from '../semantic/resolution/members.ts';
import { isUsedOnlyByName } from '../semantic/resolution/module-uses.ts';
import { FILE } from '../semantic/reach.ts';
import { listScriptConstants, type ScriptConstant } from '../semantic/redis/script-constants.ts';
import { sourceOf, textOf, type SourceFile } from '../semantic/sources.ts';
import type { Node } from '../support/types.ts';
import { attempt } from '../workspace/errors.ts';
import { isScript } from '../workspace/languages.ts';
import { isPublished, manifestsAbove } from '../workspace/manifests.ts';
import type { Session } from './session.ts';
import { summarizeFile } from './summarize.ts';

/** The text that each fixed file had before its first fix. */
export type Originals = ReadonlyMap<string, Pick<FileChange, 'before'>>;

interface Copy extends ScriptConstant {
  readonly home: SourceFile;
  /** The import or require of the home. */
  readonly load: Node;
}

/** Yields each change after it has been laid over its file. A move after which the analysis has another result is taken back. */
export async function* shareScripts(
  session: Session,
  originals: Originals,
  mayEdit: (path: string) => boolean,
): AsyncGenerator<FileChange> {
  const { store } = session.workspace;
  const listGroups = (): Map<string, [Copy, ...Copy[]]> =>
    Map.groupBy(listCopies(session, originals), ({ home, name, shape }) => [home.path, name, shape].join());
  for (const id of (await session.runBeside(listGroups)).keys()) {
    const changes = await session.runBeside(() => attempt(() => planMove(listGroups().get(id) ?? [])));
    if (changes instanceof Error || !changes.every(({ path }) => mayEdit(path))) continue;
    const describe = (): string => changes.map(({ path }) => describeResult(session, path)).join();
    const expected = await session.runBeside(describe);
    const buffers = new Map(changes.map(({ path }) => [path, store.bufferOf(path)]));
    for (const { path, after } of changes) store.setText(path, after);
    if ((await session.runBeside(describe)) === expected) yield* changes;
    else for (const [path, text] of buffers) store.setText(path, text);
  }
}

function describeResult(session: Session, path: string): string {
  const { outcome, findings, locks } = summarizeFile(session.requestFor(path));
  const gaps = locks.map((lock) => lock.gaps.map(({ kind }) => kind));
  return JSON.stringify([outcome.status, findings.map(({ messageId }) => messageId), gaps]);
}

/** The scripts that the fixes have added to files with a home. */
const listCopies = ({ model }: Session, originals: Originals): Copy[] =>
  [...originals].flatMap(([path, { before }]) => {
    const file = isScript(path) ? model.parse(path) : null;
    const scripts = !file || file instanceof Error ? [] : listScriptConstants(file);
    return scripts.flatMap((script) =>
      before.includes(script.name) || isExported(script) ? [] : (findHome(script) ?? []),
    );
  });

const isExported = ({ file, name, value }: ScriptConstant): boolean =>
  memberOf({ kind: 'module', node: file.sourceCode.ast }, name, FILE).some(({ node }) => node === value);

function findHome(script: ScriptConstant): Copy | null {
  const { path, project, sourceCode } = script.file;
  for (const load of sourceCode.ast.body.filter(({ range }) => range[1] <= script.statement.range[0])) {
    const specifier = specifierOf(load);
    const target = specifier && loadsAtRunTime(load) ? project.resolve(path, specifier.value) : null;
    const home = target && extname(target) === extname(path) ? project.parse(target) : null;
    if (home && mayBeHome(home, script.file)) return { ...script, home, load };
  }
  return null;
}

/** TypeScript drops an import whose names are used only in types. */
const loadsAtRunTime = (load: Node): boolean =>
  load.type === 'VariableDeclaration' ||
  (load.type === 'ImportDeclaration' &&
    sourceOf(load)
      .getDeclaredVariables(load)
      .flatMap(({ references }) => references)
      .some(({ identifier }) =>
        /^(?:(?:Call|Member|New)Expression|ClassDeclaration)$/.test(identifier.parent.type),
      ));

function mayBeHome(home: SourceFile, user: SourceFile): boolean {
  const { path, project, settings, sourceCode } = home;
  return (
    sourceCode.ast.body.some((statement) => isClientPackage(specifierOf(statement)?.value ?? '')) &&
    syntaxOf(sourceCode, path) === syntaxOf(user.sourceCode, user.path) &&
    manifestsAbove(path)[0]?.path === manifestsAbove(user.path)[0]?.path &&
    !isPublished(path) &&
    settings.fixes === 'safe' &&
    modelOf(home).files.isApplicationCode(path) &&
    !isGeneratorOutput(sourceCode.text) &&
    // A directive such as 'use server' restricts what a module may export.
    sourceCode.ast.body.filter(isDirective).every((directive) => textOf(directive).includes('use strict')) &&
    // In a cycle of imports, the user may read the constant before it has its value.
    !followImports(project, [path], () => true).has(user.path)
  );
}

/** @throws {Obstacle} if the home cannot export the script, or a file cannot import it */
function planMove(copies: readonly Copy[]): FileChange[] {
  const [first, second] = copies;
  const own =
    first &&
    listScriptConstants(first.home).find(({ name, shape }) => name === first.name && shape === first.shape);
  if (!first || !(own ?? second) || !isUsedOnlyByName(first.home)) return [];
  const edits = copies.flatMap(({ file, load, name, statement }) => [
    removeStatement(statement),
    ...importConstant(file, load, name, statement),
  ]);
  return applyDraft(first.file, { edits: [...edits, ...exportScript(first, own)] });
}

/** @param own the home's own copy */
function exportScript({ home, load, name, value }: Copy, own: ScriptConstant | undefined): DraftEdit[] {
  if (own && isExported(own)) return [];
  const isImport = load.type === 'ImportDeclaration';
  // A module with `export =` or `module.exports` may be imported too, but cannot have a named export.
  if (isImport !== isEsModule(home.sourceCode.ast)) decline('importClash', load);
  const listed = isImport ? [] : [exportFromCommonJs(home, name)];
  const { body } = home.sourceCode.ast;
  // CommonJS reads the constant when it exports it, so the declaration has to come first.
  const end =
    body.findLast(({ range }) => listed.every((edit) => range[0] < edit.range[0])) ?? home.sourceCode.ast;
  if (own && own.statement.range[0] > end.range[0]) decline('importClash', end);
  if (own) return isImport ? [prepend(own.statement, 'export ')] : listed;
  if (home.sourceCode.text.includes(name)) decline('importClash', end);
  const names = new Names();
  const code = `${isImport ? 'export ' : ''}const ${name} = ${asCode(textOf(value), value)};`;
  names.define(end, name, () => code);
  return [...names.finish().edits, ...listed];
}
