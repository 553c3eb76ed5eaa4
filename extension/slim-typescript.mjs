/**
 * TypeScript is one file: a parser that we use, with a type checker, an emitter and an editor's services that we never call. Its
 * modules still stand there one after the other, each under its name. Without those, the first finding takes 0.45 seconds of
 * computing in place of 0.69, and the extension is 1.2 MB in place of 1.9 MB.
 */
import { readFile } from 'node:fs/promises';

/** Of the services, two modules hold what the tree's nodes can do. */
const UNUSED =
  /^\/\/ src\/(?:(?:services(?!\/(?:services|utilities)\.ts)|server|jsTyping)\/(?!_namespaces)|compiler\/(?:checker|emitter|program|builder|tsbuild|watch|transformer|moduleSpecifiers|resolutionCache|executeCommandLine|expressionToTypeNode))/;

/** Most entries of the table `Diagnostics` are the checker's. */
function withoutUnusedMessages(code) {
  const used = new Set(Array.from(code.matchAll(/\bDiagnostics\.(\w+)/g), ([, name]) => name));
  return code.replaceAll(/^ {2}(\w+): diag\(.*\),\r?\n/gm, (entry, name) => (used.has(name) ? entry : ''));
}

/** A plugin for esbuild. Whether what is left reads all code as before is claimed by the tests. */
export const slimTypescript = {
  name: 'slim-typescript',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]typescript[\\/]lib[\\/]typescript\.js$/ }, async ({ path }) => {
      const modules = (await readFile(path, 'utf8')).split(/^(?=\/\/ src\/)/m);
      const used = modules.filter((module) => !UNUSED.test(module));
      if (modules.length - used.length < 100)
        throw new Error('typescript.js is no longer made of named modules');
      return { contents: withoutUnusedMessages(used.join('')) };
    });
  },
};
