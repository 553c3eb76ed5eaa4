/** Imports the user's JavaScript or TypeScript module. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { extname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { findPackage, installing, Problem } from '../shared.ts';
import type { Texts } from '../texts.ts';

/** @throws Problem unless the path is a JavaScript or TypeScript file */
export function resolveModule(path: string, texts: Texts): string {
  const file = resolve(path);
  if (!existsSync(file)) throw new Problem(texts.noFile(path));
  if (!statSync(file).isFile() || !/^(?:\.[cm]?[jt]sx?)?$/.test(extname(file)))
    throw new Problem(texts.prove.notAModule(path));
  return file;
}

/** @throws Problem if the module is missing, cannot be parsed, or throws while loading */
export async function loadModule(path: string, texts: Texts): Promise<object> {
  return importFile(resolveModule(path, texts), texts).catch((error: unknown) => {
    throw error instanceof Problem ? error : new Problem(texts.prove.loadFailed(path, String(error)));
  });
}

async function importFile(file: string, texts: Texts): Promise<object> {
  const load = async (): Promise<object> =>
    unwrapCommonJs((await import(pathToFileURL(file).href)) as object);
  if (!/\.[cm]?tsx?$/.test(file) || (await registerTsx(file))) return load();
  return load().catch((error: unknown) => {
    throw isLoaderError(error)
      ? new Problem(texts.prove.unsupportedTypeScript(error.message, installing(['tsx'])))
      : error;
  });
}

/** If Node cannot detect the named exports of a CommonJS module, they are only in its default export. */
function unwrapCommonJs(module: object): object {
  const { default: exported } = module as { default?: unknown };
  const hidden = Object.keys(module).every((name) =>
    ['default', 'module.exports', '__esModule'].includes(name),
  );
  return hidden && typeof exported === 'object' && exported !== null ? exported : module;
}

/** Node's type stripping supports only erasable syntax, and imports with an extension. */
const isLoaderError = (error: unknown): error is Error =>
  error instanceof SyntaxError ||
  /MODULE_NOT_FOUND|TYPESCRIPT/.test(String((error as { code?: string }).code));

/** The manifest of tsx. Only its ESM entries can register themselves, and `findPackage` would resolve the CommonJS ones. */
interface Tsx {
  exports: Readonly<Record<(typeof TSX_APIS)[number], { import: { default: string } }>>;
}

/** A project without `"type": "module"` needs the first, also for what its modules import. */
const TSX_APIS = ['./cjs/api', './esm/api'] as const;

/** Registers the project's tsx loader. Returns false if tsx is not installed. */
async function registerTsx(file: string): Promise<boolean> {
  const manifest = findPackage('tsx/package.json', file);
  if (manifest === null) return false;
  const { exports } = JSON.parse(readFileSync(new URL(manifest), 'utf8')) as Tsx;
  for (const api of TSX_APIS) {
    const { register } = (await import(new URL(exports[api].import.default, manifest).href)) as {
      register: () => unknown;
    };
    register();
  }
  return true;
}
