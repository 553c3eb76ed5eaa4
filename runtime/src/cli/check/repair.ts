/** What `--fix` changes: one plan for all files, which is written as a whole or not at all. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Linter } from 'eslint';
import { Problem, type Call } from '../command.js';
import { manifestFor, withRuntime } from '../manifest.js';
import { version } from '../project.js';
import { FileChangedError, encode, replaceFiles, type Replacement } from '../replace-files.js';
import type { Texts } from '../texts/index.js';
import { repairApart, type Change } from './apart.js';
import { configFor, knowing, type Scope } from './config.js';
import { isOurs, shownPath } from './findings.js';
import type { Linted } from './lint.js';
import type { Tools } from './tools.js';

export interface Repairs {
  readonly files: readonly Replacement[];
  /** The `package.json` files among them, which got the runtime. */
  readonly manifests: readonly string[];
  readonly isWritten: boolean;
}

const isCode = (file: string): boolean => !file.endsWith('.lua');

const QUIET = { look: () => undefined, onGenerated: () => undefined };

/** @throws Problem for a file that can't be written in its own encoding, and for one that has changed meanwhile */
export async function planRepairs(
  tools: Tools,
  { findings, locks }: Linted,
  scope: Scope,
  { texts, terminal }: Pick<Call, 'texts' | 'terminal'>,
): Promise<Repairs> {
  const reading = { ...QUIET, textMatters: tools.textMatters };
  const misses = { onUntyped: QUIET.look, onLua: QUIET.look, onOther: QUIET.look };
  const config = [
    ...configFor(tools, scope, texts.language, reading, misses),
    knowing(tools.elsewhereIn(locks)),
  ];
  const changes = new Map<string, Change>();
  for (const { file } of findings) {
    const path = resolve(scope.folder, file);
    if (!isCode(path) || changes.has(path)) continue;
    const before = textOf(path);
    changes.set(path, { before, after: fixedText(tools, config, path, before, scope) });
  }
  await repairApart(tools, config, changes, scope, (file) => {
    terminal.progress(shownPath(file, scope.folder));
  });
  const manifests = manifestsFor(changes);
  const files = [...changes, ...manifests].flatMap(([path, change]) =>
    change.before === change.after ? [] : [toReplacement(path, change, texts)],
  );
  return { files, manifests: [...manifests.keys()], isWritten: false };
}

/** The `package.json` files that repaired code needs the runtime in. */
function manifestsFor(changes: ReadonlyMap<string, Change>): Map<string, Change> {
  const manifests = new Map<string, Change>();
  for (const [file, { before, after }] of changes) {
    const manifest = before !== after && /['"]lockproof['"]/.test(after) ? manifestFor(file) : null;
    const text = manifest === null ? '' : textOf(manifest);
    const added = manifest === null ? null : withRuntime(text, version);
    if (manifest !== null && added !== null) manifests.set(manifest, { before: text, after: added });
  }
  return manifests;
}

function toReplacement(path: string, { before, after }: Change, { check }: Texts): Replacement {
  const bytes = readFileSync(path);
  const text = bytes.toString();
  const mark = text.startsWith('\uFEFF') ? '\uFEFF' : '';
  if (text !== mark + before) throw new Problem(check.changedMeanwhile(path));
  const written = encode(bytes, mark + after);
  if (!written) throw new Problem(check.otherEncoding(path));
  return { path, before: bytes, after: written };
}

/** @throws Problem when a file is not what it was when it was read: then nothing is written */
export function applyRepairs(repairs: Repairs, { check }: Texts): Repairs {
  try {
    replaceFiles(repairs.files);
    return { ...repairs, isWritten: true };
  } catch (error) {
    throw error instanceof FileChangedError ? new Problem(check.changedMeanwhile(error.path)) : error;
  }
}

/** The text of a file without its byte order mark. */
const textOf = (file: string): string => readFileSync(file, 'utf8').replace(/^\uFEFF/, '');

function fixedText(
  { Linter }: Tools,
  config: readonly Linter.Config[],
  filename: string,
  text: string,
  { folder }: Scope,
): string {
  const linter = new Linter({ cwd: folder, configType: 'flat' });
  // ESLint takes a test of the messages, too, which its types leave out: comments can turn on rules of others.
  const fix = isOurs as unknown as boolean;
  return linter.verifyAndFix(text, [...config], { filename, fix }).output;
}
