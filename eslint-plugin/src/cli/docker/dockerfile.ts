/** Reads the instructions of a Dockerfile that move files or install packages. */
import {
  DockerfileParser,
  JSONInstruction,
  Run,
  type Flag,
  type Instruction as Parsed,
} from 'dockerfile-ast';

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

export const readInstructions = (text: string): Instruction[] =>
  DockerfileParser.parse(text)
    .getInstructions()
    .flatMap((parsed) => toInstruction(parsed) ?? []);

function toInstruction(parsed: Parsed): Instruction | null {
  const hasFlags = parsed instanceof JSONInstruction;
  const flags = hasFlags ? parsed.getFlags() : [];
  const listed = hasFlags ? parsed.getJSONStrings().map((each) => each.getJSONValue()) : [];
  const args =
    listed.length > 0 ? listed : parsed.getArguments().map((arg) => arg.getValue().replaceAll('"', ''));
  switch (parsed.getKeyword()) {
    case 'FROM':
      return { kind: 'from', base: args[0] ?? '', name: args[2] };
    case 'WORKDIR':
      return { kind: 'workdir', path: args.join(' ') };
    case 'ADD':
    case 'COPY':
      return {
        kind: 'copy',
        sources: args.slice(0, -1),
        destination: args.at(-1) ?? '',
        from: flags.find((flag) => flag.getName() === 'from')?.getValue() ?? undefined,
        keepsFolders: flags.some((flag) => flag.getName() === 'parents'),
      };
    case 'RUN':
      return installsDependencies(readHeredocs(parsed) ?? args.join(' '))
        ? { kind: 'install', line: parsed.getRange().start.line + 1, mounts: flags.flatMap(readBindMount) }
        : null;
    default:
      return null;
  }
}

/** The script with its line breaks, and without comments; null unless it has a here-document. */
function readHeredocs(parsed: Parsed): string | null {
  if (!(parsed instanceof Run) || parsed.getHeredocs().length === 0) return null;
  return parsed.getArgumentsContent()?.replaceAll(/^\s*#.*/gm, '') ?? null;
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

function readBindMount(flag: Flag): Copy[] {
  if (flag.getName() !== 'mount') return [];
  const options: Partial<Record<string, string>> = Object.fromEntries(
    flag.getOptions().map((option) => [option.getName(), option.getValue() ?? '']),
  );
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
