/** Runs after tsc: minifies the library and bundles the CLI, so that the package has no dependencies. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { build, type BuildOptions, type Metafile, type Plugin } from 'esbuild';

const root = join(import.meta.dirname, '../runtime');

const SHARED = {
  absWorkingDir: root,
  minifyWhitespace: true,
  lineLimit: 120,
  charset: 'utf8',
  logLevel: 'warning',
} satisfies BuildOptions;

/** The CLI imports the library instead of copying it: `prove` shares classes and state with the user's code. */
const externalLibrary: Plugin = {
  name: 'external-library',
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\.\// }, ({ path, resolveDir }) => {
      const module = relative(join(root, 'src'), resolve(resolveDir, path)).replaceAll(sep, '/');
      return /^(?:\.\.|cli)\//.test(module)
        ? null
        : { path: `../esm/${module.replace(/ts$/, 'js')}`, external: true };
    });
  },
};

async function minify(outdir: string, options?: BuildOptions): Promise<void> {
  await build({ ...SHARED, entryPoints: [`${outdir}/**/*.js`], outdir, allowOverwrite: true, ...options });
}

/** Lua in template literals is indented for the reader. The runtime strips that before it sends a script. */
const unindentLua: Plugin = {
  name: 'unindent-lua',
  setup(bundler) {
    bundler.onLoad({ filter: /src[\\/]scripts[\\/]/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(/\n +/g, '\n'),
      loader: 'ts',
    }));
  },
};

/** Returns the names that the sources outside the main entry import or re-export. */
function readImportedNames(mainSources: readonly string[]): Set<string> {
  const lists = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .map((file) => `src/${file.replaceAll(sep, '/')}`)
    .filter((file) => file.endsWith('.ts') && !mainSources.includes(file))
    .flatMap((file) => readFileSync(join(root, file), 'utf8').match(/\{[^{}]*\} from '\.\./g) ?? []);
  return new Set(lists.join().match(/\w+/g));
}

/**
 * Properties that the build shortens. Only the main entry writes and reads them: no user, client or other entry does.
 */
const INTERNAL_PROPERTIES = `
  acquisition admit affected borrowers calls cancel checkHeld closeWhenIdle deferRelease
  detachIfOverdue distribution dropAbandonedBefore endReason expectStepWithin extend fences hasReceipt hold index
  isAbandoned isBorrowed isByToken isCancelled isEmpty isFirst isLeftToExpire isMock isRelease isReleaseDeferred
  isWrapped item items lateMs lease leaveQueue legacyQueue lock locks majorityReplied maxPending
  mixesReplies mode monotonic owned pause queue queueRequest queues receipts recordMissedVote recordReply recordTimeout
  scriptName sendAs sentAt shorten showsResends start startRenewing state stopsIfRefused takeAll timeoutMs trackRelease
  trackRenewal urgency waitedMs waiters wake wakeAll wall`;

/** Joins the modules of the main entry in `core.js`, which loads faster. They re-export it, so other entries share its state. */
async function bundleCore(): Promise<void> {
  const options = { ...SHARED, format: 'esm', target: 'node20', metafile: true, outdir: 'dist/esm' } as const;
  const graph = await build({ ...options, entryPoints: ['src/index.ts'], bundle: true, write: false });
  const entryPoints = Object.keys(graph.metafile.inputs).filter((input) => input !== 'src/index.ts');
  const { metafile } = await build({ ...options, entryPoints, outbase: 'src', write: false });
  const mainOutputs = Object.entries(graph.metafile.outputs);
  // A name that only the main entry uses is not exported, so that it can be inlined or minified.
  const needed = readImportedNames(entryPoints);
  for (const name of mainOutputs.flatMap(([, { exports }]) => exports)) needed.add(name);
  const modules = Object.entries(metafile.outputs);
  for (const [, module] of modules) module.exports = module.exports.filter((name) => needed.has(name));
  // A deprecated name is the same value as the current one.
  const owners = new Map(
    modules.flatMap(([, { exports, entryPoint }]) => exports.map((name) => [name, entryPoint])),
  );
  const contents = [...owners]
    .map(([name, source]) => `export { ${name} } from './${String(source)}';`)
    .join('\n');
  const { outputFiles } = await build({
    ...options,
    stdin: { contents, resolveDir: root },
    bundle: true,
    minify: true,
    mangleProps: new RegExp(`^(?:${INTERNAL_PROPERTIES.trim().replace(/\s+/g, '|')})$`),
    mangleQuoted: true,
    lineLimit: 1_000,
    plugins: [unindentLua],
    write: false,
  });
  const core = join(root, 'dist/esm/core.js');
  writeFileSync(core, outputFiles.map(({ text }) => text).join(''));
  for (const [output, { exports }] of [...modules, ...mainOutputs]) {
    const path = relative(join(root, output, '..'), core).replaceAll(sep, '/');
    writeFileSync(
      join(root, output),
      `export{${exports.join(',')}}from'./${path}';\n`.replace("'./..", "'.."),
    );
  }
}

function collectLicenses({ inputs }: Metafile): string {
  const folders = Object.keys(inputs).flatMap(
    (input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? [],
  );
  const notices = [...new Set(folders)].map((folder) => {
    const name = folder.replace(/^.*node_modules\//, '');
    const file = readdirSync(join(root, folder)).find((entry) => /^licen[cs]e/i.test(entry));
    if (file === undefined) throw new Error(`The bundled package ${name} has no licence file.`);
    return `${name}\n\n${readFileSync(join(root, folder, file), 'utf8').trim()}\n`;
  });
  return [...new Set(notices)].sort().join('\n---\n\n');
}

/** Each dynamic import becomes a chunk, so a run loads only the command that it needs. */
async function bundleCli(): Promise<void> {
  const outdir = join(root, 'dist/cli');
  rmSync(outdir, { recursive: true, force: true });
  const { metafile } = await build({
    ...SHARED,
    entryPoints: { main: 'src/cli/main.ts' },
    outdir,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    minifySyntax: true,
    metafile: true,
    plugins: [externalLibrary],
  });
  writeFileSync(join(outdir, 'THIRD-PARTY-LICENSES.txt'), collectLicenses(metafile));
}

// Node detects the exports of a CommonJS module only in the syntax that tsc emits, so that syntax stays.
await Promise.all([
  minify('dist/esm', { minifySyntax: true }).then(bundleCore),
  minify('dist/cjs'),
  bundleCli(),
]);
writeFileSync(join(root, 'dist/cjs/package.json'), `${JSON.stringify({ type: 'commonjs' })}\n`);
