/** Follows a few files through a Docker build, to see which of them each install finds, and where. */
import { posix } from 'node:path';
import picomatch from 'picomatch';
import type { Copy, Instruction } from './dockerfile.ts';

/** By its absolute path in an image or in the build context, the path of each file on disk. */
export type Files = ReadonlyMap<string, string>;

interface Stage {
  readonly name: string | undefined;
  readonly files: Files;
  readonly workdir: string;
}

export interface Install extends Stage {
  readonly line: number;
}

const DOCKER_GLOB = { dot: true, nobrace: true, noextglob: true };

/** Docker's patterns are globs that start at the root. A match includes what is below it. */
export function matches(pattern: string, path: string): boolean {
  const anchored = posix.resolve('/', pattern);
  return anchored === '/' || picomatch([anchored, `${anchored}/**`], DOCKER_GLOB)(path);
}

/** The value of a variable is not known, but a path that starts with one is absolute as a rule. */
const resolve = (workdir: string, path: string): string =>
  posix.resolve(path.startsWith('$') ? '/' : workdir, path.replaceAll(/\$\{(\w+)\}/g, '$$$1'));

export function listInstalls(instructions: readonly Instruction[], context: Files): Install[] {
  const earlier: Stage[] = [];
  const installs: Install[] = [];
  const findStage = (name: string): Stage | undefined =>
    earlier.find((each, index) => each.name === name.toLowerCase() || String(index - 1) === name);
  const apply = ({ files, workdir }: Stage, copies: readonly Copy[]): Files =>
    new Map([
      ...files,
      ...copies.flatMap((copy) =>
        place(copy.from === undefined ? context : (findStage(copy.from)?.files ?? new Map()), copy, workdir),
      ),
    ]);
  const empty: Stage = { name: undefined, files: new Map(), workdir: '/' };
  let stage = empty;
  for (const instruction of instructions) {
    if (instruction.kind === 'from') {
      earlier.push(stage);
      stage = { ...(findStage(instruction.base) ?? empty), name: instruction.name?.toLowerCase() };
    } else if (instruction.kind === 'workdir')
      stage = { ...stage, workdir: resolve(stage.workdir, instruction.path) };
    else if (instruction.kind === 'copy') stage = { ...stage, files: apply(stage, [instruction]) };
    else installs.push({ ...stage, line: instruction.line, files: apply(stage, instruction.mounts) });
  }
  return installs;
}

/** Where a copy puts each of the files that it takes. A folder gives its contents, and not itself. */
function place(
  files: Files,
  { sources, destination, keepsFolders }: Copy,
  workdir: string,
): [string, string][] {
  const target = resolve(workdir, destination);
  return [...files].flatMap(([path, file]) =>
    sources.flatMap((written): [string, string][] => {
      const source = resolve('/', written);
      if (!matches(source, path)) return [];
      if (keepsFolders) return [[posix.join(target, path), file]];
      const below = path.split('/').slice(source === '/' ? 1 : source.split('/').length);
      const name = posix.basename(path);
      const isNamed = below.length === 0 && posix.extname(target) === posix.extname(name);
      return [[isNamed ? target : posix.join(target, below.join('/') || name), file]];
    }),
  );
}
