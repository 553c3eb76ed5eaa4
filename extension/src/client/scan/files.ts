/** Lists the files of a workspace scan. */
import { RelativePattern, type Uri, workspace, type CancellationToken, type WorkspaceFolder } from 'vscode';
import { SOURCE_FILES } from '../../protocol/languages.js';

/** Third-party code that projects commit, which `lockproof check` skips too. */
const VENDORED = [
  '**/node_modules',
  '**/site-packages',
  '**/.yarn',
  '**/.pnp.*',
  '**/*.min.js',
  '**/vendor/**/*.go',
];

/** Returns sorted URIs, without the files that Git ignores or that VS Code excludes from searches. */
export async function findSourceFiles(token?: CancellationToken): Promise<string[]> {
  const folders = (workspace.workspaceFolders ?? []).filter(({ uri }) => uri.scheme === 'file');
  const files = await Promise.all(folders.map((folder) => filesIn(folder, token)));
  // A folder may lie within another one of the same window.
  return [...new Set(files.flat().map(String))].sort();
}

async function filesIn(folder: WorkspaceFolder, token?: CancellationToken): Promise<Uri[]> {
  const find = (glob: string) =>
    workspace.findFiles(new RelativePattern(folder, glob), buildExcludeGlob(folder.uri), undefined, token);
  const [files, ignoreFiles] = await Promise.all([find(SOURCE_FILES), find('**/.gitignore')]);
  const { readIgnoreFiles } = await import('./gitignore.js');
  const isIgnored = await readIgnoreFiles(ignoreFiles);
  return files.filter((file) => !isIgnored(file.path));
}

/** `findFiles` applies `files.exclude` by itself, but not `search.exclude`. */
function buildExcludeGlob(folder: Uri): string {
  const globs = workspace.getConfiguration('search', folder).get<Record<string, unknown>>('exclude', {});
  const active = Object.entries(globs).filter(([, when]) => when === true);
  return `{${[...VENDORED, ...active.map(([glob]) => glob)].join(',')}}`;
}
