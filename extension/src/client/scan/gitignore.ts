/** Applies `.gitignore` files. This is a bundle of its own, which the shared extension host loads at the first scan. */
import ignore, { type Ignore } from 'ignore';
import { type Uri, workspace } from 'vscode';

/** The innermost `.gitignore` with a matching pattern decides. */
export async function readIgnoreFiles(uris: readonly Uri[]): Promise<(path: string) => boolean> {
  const rules = await Promise.all(
    uris.map(async (uri): Promise<[folder: string, rules: Ignore]> => {
      const text = new TextDecoder().decode(await workspace.fs.readFile(uri));
      return [uri.path.slice(0, -'.gitignore'.length), ignore().add(text)];
    }),
  );
  rules.sort(([a], [b]) => b.length - a.length);
  return (path) => {
    for (const [folder, own] of rules) {
      if (!path.startsWith(folder)) continue;
      const { ignored, unignored } = own.test(path.slice(folder.length));
      if (ignored || unignored) return ignored;
    }
    return false;
  };
}
