/** Runs each stage of the build, unless its inputs and outputs have the content that its last run recorded. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export interface Stage {
  readonly name: string;
  /** An earlier stage, without which this one cannot be built or used. */
  readonly needs?: string;
  /** Files and folders, including the sources of the earlier stages that it uses. One too many only costs a build. */
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  /** A folder among the outputs that a later stage writes. */
  readonly foreignOutput?: string;
  build(): void;
}

/** By path. */
type Hashes = Readonly<Record<string, string>>;

/** What installing, building and packing leave among the sources. A package's licence is a copy of the root's. */
const NO_SOURCE = /\/(?:node_modules|dist|LICENSE)$|\.(?:vsix|tgz)$/;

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

/** A type check changes tsc's own record without changing the output. */
function hashOutputs(root: string, { outputs, foreignOutput }: Stage): Hashes {
  const files = listFiles(root, outputs, (path) => path === foreignOutput || path.endsWith('.tsbuildinfo'));
  return hashFiles(root, files);
}

/** Returns false if there was nothing to do. */
function updateStage(root: string, stage: Stage, inputs: Hashes): boolean {
  const record = join(root, 'node_modules/.cache/build', `${stage.name}.json`);
  const printState = (): string => JSON.stringify({ inputs, outputs: hashOutputs(root, stage) });
  if (existsSync(record) && readFileSync(record, 'utf8') === printState()) return false;

  for (const path of stage.outputs) rmSync(join(root, path), { recursive: true, force: true });
  stage.build();
  mkdirSync(dirname(record), { recursive: true });
  writeFileSync(record, printState());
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
