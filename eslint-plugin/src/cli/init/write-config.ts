/** Writes the planned configuration, and takes it back unless the project's own lint stays as it was. */
import { rmSync, statSync, utimesSync } from 'node:fs';
import type { ESLint, Linter } from 'eslint';
import { createEslint, describeConfigError, type ConfigKind } from '../eslint.ts';
import { relativePath } from '../shared/paths.ts';
import { replaceFile } from '../shared/replace-files.ts';
import type { Texts } from '../texts.ts';
import { writeFiles } from '../shared/write-files.ts';
import type { Call } from '../command.ts';
import { toFileWrite } from './edits.ts';
import { listHiddenConfigs, listSamples, readOtherRules } from './other-rules.ts';
import { PRESET, type ConfigPlan } from './plan.ts';

const PROBED_FILE = 'lock.js';
const PROBED_RULE = 'lockproof/no-blind-release';

async function loadEslint(kind: ConfigKind, texts: Texts, options?: ESLint.Options): Promise<ESLint> {
  const eslint = await createEslint(process.cwd(), kind, options);
  if (!eslint) throw new Error(texts.check.noEslint);
  return eslint;
}

/** Returns why the configuration cannot be edited, or null. */
export async function findObstacle(
  { path, eslint, before, after }: ConfigPlan,
  texts: Texts,
): Promise<string | null> {
  if (!eslint || before === null) return null;
  const file = relativePath(path);
  try {
    const loaded = await loadEslint(eslint.kind, texts);
    await loaded.calculateConfigForFile(PROBED_FILE);
    const hidden =
      eslint.kind === 'flat' && before.includes(eslint.plugin) ? await listHiddenConfigs(loaded, path) : [];
    if (hidden.length > 0) return texts.init.hides(file, hidden.map((each) => relativePath(each)).join(', '));
  } catch (error) {
    return texts.init.broken(file, describeConfigError(error));
  }
  return after === null ? texts.init.byHand[eslint.kind](file, eslint.plugin, PRESET) : null;
}

/** @returns why the change was taken back, or null */
export async function writeConfig(
  { path, eslint, before, after }: ConfigPlan,
  sources: readonly string[],
  writer: Pick<Call, 'texts' | 'withSignalsDeferred'>,
): Promise<string | null> {
  if (after === null) return null;
  const { texts } = writer;
  const write = toFileWrite({ path, before, after }, texts);
  if (!eslint) {
    await writeFiles([write], writer);
    return null;
  }
  const { kind, plugin } = eslint;
  let isWritten = false;
  const undo = (): void => {
    if (!isWritten) return;
    isWritten = false;
    if (before === null) rmSync(path, { force: true });
    else writeWithLaterTime(path, before);
  };
  try {
    const samples = listSamples({ path, kind }, sources);
    const old = await loadEslint(kind, texts);
    const oldRules = await describeRules(old, samples);
    // Many projects lint the configuration itself, as for the order of its imports.
    const wasClean = before !== null && (await lintText(old, path, before))?.messages.length === 0;
    const writeAndVerify = async (): Promise<void> => {
      writeWithLaterTime(path, after);
      isWritten = true;
      if (wasClean) await applyLintFixes(await loadEslint(kind, texts, { fix: true }), path, after);

      const fresh = await loadEslint(kind, texts);
      const config = (await fresh.calculateConfigForFile(PROBED_FILE)) as Linter.Config | undefined;
      if (config && !config.rules?.[PROBED_RULE]) throw new Error(texts.init.ruleOff(PROBED_RULE));
      const newRules = await describeRules(fresh, samples);
      const affected = samples.find((_, index) => oldRules[index] !== newRules[index]);
      if (affected) throw new Error(texts.init.otherRulesDiffer(relativePath(affected)));
    };
    // The file is restored before the signals are delivered, so that none of them keeps a rejected edit.
    await writer.withSignalsDeferred(
      () =>
        writeAndVerify().catch((error: unknown) => {
          undo();
          throw error;
        }),
      undo,
    );
    return null;
  } catch (error) {
    const file = relativePath(path);
    return `${texts.init.undone(file, describeConfigError(error))} ${texts.init.byHand[kind](file, plugin, PRESET)}`;
  }
}

/** A nested configuration that does not load is no obstacle, as long as it fails in the same way afterwards. */
const describeRules = (eslint: ESLint, files: readonly string[]): Promise<string[]> =>
  Promise.all(files.map((file) => readOtherRules(eslint, file).then(String, describeConfigError)));

/** Undefined if ESLint ignores the file, or cannot lint it. */
const lintText = async (
  eslint: ESLint,
  filePath: string,
  text: string,
): Promise<ESLint.LintResult | undefined> =>
  (await eslint.lintText(text, { filePath, warnIgnored: false }).catch(() => []))[0];

/** @throws the first error that ESLint cannot fix */
async function applyLintFixes(eslint: ESLint, path: string, text: string): Promise<void> {
  const result = await lintText(eslint, path, text);
  const error = result?.messages.find(({ severity, ruleId }) => severity === 2 && ruleId !== null);
  if (error) throw new Error(`${error.ruleId}: ${error.message}`);
  if (result?.output) writeWithLaterTime(path, result.output);
}

/** The coarsest step in which a common file system, FAT, counts modification times. */
const TIME_STEP_MS = 2000;

/** ESLint loads a configuration again only if its modification time has changed, which two quick writes do not ensure. */
function writeWithLaterTime(path: string, text: string): void {
  const previous = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  replaceFile(path, text);
  const earliest = new Date(previous + TIME_STEP_MS);
  if (earliest > new Date()) utimesSync(path, earliest, earliest);
}
