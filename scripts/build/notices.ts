/** Collects the licences of the packages that end up in a bundle, as these licences demand. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Metafile } from 'esbuild';

const PACKAGE_FOLDER = /^.*node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;
const LICENCE_FILE = /^(?:licen[cs]e|third-?party-?notices?|notice)/i;

function printNotice(folder: string): string {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8').trim();
  const { name, version, license } = JSON.parse(read('package.json')) as Record<string, string | undefined>;
  const files = readdirSync(folder).filter((file) => LICENCE_FILE.test(file));
  if (files.length === 0 && !license) throw new Error(`${folder} is bundled but names no licence`);
  return [`${name} ${version} (${license})`, '='.repeat(72), ...files.map(read), ''].join('\n');
}

/**
 * @param folder the one in which esbuild has run
 * @param copied the files of other packages that are shipped beside the bundles
 */
export function printNotices(folder: string, { outputs }: Metafile, copied: readonly string[] = []): string {
  const files = [...Object.values(outputs).flatMap(({ inputs }) => Object.keys(inputs)), ...copied];
  const packages = new Set(files.flatMap((file) => PACKAGE_FOLDER.exec(file) ?? []));
  const notices = Array.from(packages, (path) => printNotice(resolve(folder, path)));
  return [...new Set(notices)].sort().join('\n');
}
