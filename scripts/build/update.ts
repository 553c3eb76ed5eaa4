/** Runs each stage of the build, unless its inputs and outputs have the content that its last run recorded. */
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

export interface Stage {
  readonly name: string;
  /** Files and folders, including the sources of the earlier stages that it uses. One too many only costs a build. */
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  build(): void;
}

/** By path. */
type Hashes = Readonly<Record<string, string>>;

/** `buildInfo` is tsc's own record, which a type check changes without changing the output. */
type State = Readonly<Record<'inputs' | 'outputs' | 'buildInfo', Hashes>>;

/** What installing, building and packing leave among the sources. A package's licence is a copy of the root's. */
const NO_SOURCE = /\/(?:node_modules|dist|LICENSE)$|\.(?:vsix|tgz)$/;
const isBuildInfo = (path: string): boolean => path.endsWith('.tsbuildinfo');

function listFiles(root: string, paths: readonly string[], skips?: (path: string) => boolean): string[] {
  return paths.flatMap((path) => {
    const stats = skips?.(path) ? undefined : statSync(join(root, path), { throwIfNoEntry: false });
    if (!stats?.isDirectory()) return stats?.isFile() ? path : [];
    const children = readdirSync(join(root, path)).map((name) => `${path}/${name}`);
    return listFiles(root, children, skips);
  });
}

const hashFile = (path: string): string => createHash('sha256').update(readFileSync(path)).digest('base64');

const hashFiles = (root: string, files: readonly string[]): Hashes =>
  Object.fromEntries(files.map((file) => [file, hashFile(join(root, file))]));

function hashInputs(root: string, stages: readonly Stage[]): Hashes {
  const inputs = [...new Set(stages.flatMap((stage) => stage.inputs))];
  const files = listFiles(root, inputs, (path) => NO_SOURCE.test(path));
  return hashFiles(root, files);
}

function hashOutputs(root: string, { outputs }: Stage): Omit<State, 'inputs'> {
  return {
    outputs: hashFiles(root, listFiles(root, outputs, isBuildInfo)),
    buildInfo: hashFiles(root, listFiles(root, outputs).filter(isBuildInfo)),
  };
}

/** tsc writes only the outputs of changed sources. It neither restores a damaged output nor removes that of a deleted source. */
function chooseBuild(last: State, now: State): 'none' | 'incremental' | 'clean' {
  const hasChanged = (part: keyof State): boolean => !isDeepStrictEqual(last[part], now[part]);
  const hasLostFile = (part: keyof State): boolean =>
    Object.keys(last[part]).some((file) => !now[part][file]);
  if (hasLostFile('inputs') || hasLostFile('outputs')) return 'clean';
  if (!hasChanged('outputs')) return hasChanged('inputs') ? 'incremental' : 'none';
  const hasCompiledEdit = hasChanged('inputs') && hasChanged('buildInfo');
  return hasCompiledEdit ? 'incremental' : 'clean';
}

/** Returns false if there was nothing to do. */
function updateStage(root: string, stage: Stage, inputs: Hashes): boolean {
  const record = join(root, 'node_modules/.cache/build', `${stage.name}.json`);
  const now = { inputs, ...hashOutputs(root, stage) };
  const kind = existsSync(record)
    ? chooseBuild(JSON.parse(readFileSync(record, 'utf8')) as State, now)
    : 'clean';
  if (kind === 'none') return false;

  if (kind === 'clean') {
    for (const path of stage.outputs) rmSync(join(root, path), { recursive: true, force: true });
  } else {
    // tsc compares the content only of sources that are newer than its record, and a restored file may be older.
    for (const file of Object.keys(now.buildInfo)) utimesSync(join(root, file), 1, 1);
  }
  stage.build();

  mkdirSync(dirname(record), { recursive: true });
  writeFileSync(`${record}.new`, JSON.stringify({ inputs, ...hashOutputs(root, stage) }));
  renameSync(`${record}.new`, record);
  return true;
}

/** Returns the names of the stages that had to run. Their paths are relative to `root`. */
export function updateStages(root: string, stages: readonly Stage[]): string[] {
  // All inputs are read first, so an edit during the build causes another one.
  const hashes = Object.entries(hashInputs(root, stages));
  const built: string[] = [];
  for (const stage of stages) {
    const inputs = hashes.filter(([file]) => stage.inputs.some((path) => `${file}/`.startsWith(`${path}/`)));
    if (updateStage(root, stage, Object.fromEntries(inputs))) built.push(stage.name);
  }
  return built;
}
