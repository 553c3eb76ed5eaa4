/** Reads the instructions of a Dockerfile that move files or install packages. */

export interface Copy {
  readonly sources: readonly string[];
  readonly destination: string;
  /** The stage or image to copy from; by default, the build context. */
  readonly from: string | undefined;
  /** True if the sources keep their folders, as with `--parents`. */
  readonly keepsFolders: boolean;
}

export type Instruction =
  | { readonly kind: 'from'; readonly base: string; readonly name: string | undefined }
  | { readonly kind: 'workdir'; readonly path: string }
  | ({ readonly kind: 'copy' } & Copy)
  /** Its bind mounts are copies that last for this command. */
  | { readonly kind: 'install'; readonly line: number; readonly mounts: readonly Copy[] };

/** The subcommands that read the dependencies. Yarn also does without one. */
const INSTALLS: Readonly<Record<string, readonly string[]>> = {
  npm: ['ci', 'clean-install', 'i', 'install'],
  cnpm: ['i', 'install'],
  pnpm: ['fetch', 'i', 'install'],
  yarn: ['focus', 'install'],
  bun: ['ci', 'i', 'install'],
};

export const isDockerfile = (name: string): boolean =>
  /(?:^|[._-])(?:docker|container)file(?:$|[._-])/i.test(name) && !/\.(?:dockerignore|md)$/.test(name);

export function readInstructions(text: string): Instruction[] {
  return joinLines(text).flatMap(({ code, line }): Instruction | [] => {
    const [keyword = '', ...words] = code.trim().split(/[ \t]+/);
    const start = words.findIndex((word) => !word.startsWith('--'));
    const [flags, rest] = [words.slice(0, start), words.slice(start).join(' ')];
    const args = rest.match(/"[^"]*"|[^\s",[\]]\S*/g)?.map((arg) => arg.replaceAll('"', '')) ?? [];
    switch (keyword.toUpperCase()) {
      case 'FROM':
        return { kind: 'from', base: args[0] ?? '', name: args[2] };
      case 'WORKDIR':
        return { kind: 'workdir', path: args[0] ?? '' };
      case 'ADD':
      case 'COPY':
        return {
          kind: 'copy',
          sources: args.slice(0, -1),
          destination: args.at(-1) ?? '',
          from: flags.find((flag) => flag.startsWith('--from='))?.slice('--from='.length),
          keepsFolders: flags.includes('--parents'),
        };
      case 'RUN':
        return installsDependencies(rest)
          ? { kind: 'install', line, mounts: flags.flatMap(readBindMount) }
          : [];
      default:
        return [];
    }
  });
}

/** Joins continued lines and here-documents, and drops comments. */
function joinLines(text: string): { code: string; line: number }[] {
  const joined: { code: string; line: number }[] = [];
  let isContinued = false;
  let terminator: string | undefined;
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*(?:#|$)/.test(line)) continue;
    const last = joined.at(-1);
    const code = line.replace(/\\\s*$/, '');
    if (last && (isContinued || terminator)) last.code += `${isContinued ? ' ' : ' \n'}${code}`;
    else joined.push({ code, line: index + 1 });
    isContinued = code !== line;
    terminator = line.trim() === terminator ? undefined : (terminator ?? /<<-?["']?(\w+)/.exec(line)?.[1]);
  }
  return joined;
}

function installsDependencies(script: string): boolean {
  return script.split(/[;&|\n]/).some((command) => {
    const words = command.match(/[^\s"',()[\]]+/g) ?? [];
    const start = words.findIndex((word) => Object.hasOwn(INSTALLS, word));
    const [manager = '', ...args] = start < 0 ? [] : words.slice(start);
    if (args.some((arg) => /^(?:-g|--global|--location=global|global|-v|--version|run)$/.test(arg)))
      return false;
    // In `apk add yarn` or `corepack enable yarn`, the word is no command.
    const isCommand = words.slice(0, start).every((word) => /=|^(?:then|else|do|exec|corepack)$/.test(word));
    const isBareYarn = manager === 'yarn' && isCommand && args.every((arg) => /^-|^[\d./]/.test(arg));
    return isBareYarn || args.some((arg) => INSTALLS[manager]?.includes(arg));
  });
}

function readBindMount(flag: string): Copy[] {
  if (!flag.startsWith('--mount=')) return [];
  const pairs = flag.slice('--mount='.length).split(',');
  const options = Object.fromEntries(pairs.map((pair) => pair.split('='))) as Partial<Record<string, string>>;
  const {
    type = 'bind',
    from,
    source = options.src ?? '.',
    target = options.dst ?? options.destination,
  } = options;
  return type === 'bind' && target
    ? [{ sources: [source], destination: target, from, keepsFolders: false }]
    : [];
}
