/** Loads a program as a new process would: with its own module state, its own copy of the runtime, and the given globals. */
import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import { AST_NODE_TYPES } from '@typescript-eslint/utils';
import { buildSync, transformSync } from 'esbuild';
import { parse } from 'eslint-plugin-lockproof/project';
import { isFunction, isLoop, type Node } from 'lockproof-engine/syntax';
import type { Files } from '../seeds.ts';
import { applyEdit, insertAt, listNodes } from '../source.ts';

export type Exports = Readonly<Record<string, unknown>>;

export interface Environment {
  /** They hide the real globals. Every call of a function and every pass of a loop first calls `countStep`. */
  readonly globals: { readonly countStep: () => void };
  /** All that the program can import, besides its own files and `lockproof`. */
  readonly packages: Readonly<Record<string, object>>;
}

type Module = (globals: object) => void;

const MAX_CACHED_MODULES = 50;
const modules = new Map<string, Module>();
let runtime: Module | undefined;

/** Returns the exports of the program's first file. */
export function loadProgram(files: Files, { globals, packages }: Environment): Exports {
  const loaded = new Map<string, { exports: Exports }>();
  const require = (specifier: string): object => {
    const known = packages[specifier] ?? loaded.get(specifier)?.exports;
    if (known) return known;
    const module = { exports: {} };
    loaded.set(specifier, module);
    const run = specifier === 'lockproof' ? (runtime ??= compileRuntime()) : compileFile(specifier, files);
    run({ ...globals, globalThis: globals, require, module, exports: module.exports });
    return module.exports;
  };
  return require(`./${Object.keys(files)[0] ?? ''}`) as Exports;
}

const compile = (code: string): Module =>
  compileFunction(`with (globals) (function () { 'use strict'; ${code}\n})();`, ['globals']) as Module;

function compileRuntime(): Module {
  const entryPoints = [createRequire(import.meta.url).resolve('lockproof')];
  const { outputFiles } = buildSync({ entryPoints, bundle: true, format: 'cjs', write: false });
  return compile(outputFiles.map(({ text }) => text).join(''));
}

function compileFile(specifier: string, files: Files): Module {
  const written = specifier.slice('./'.length);
  const name = written in files ? written : written.replace(/\.js$/, '.ts');
  const text = files[name];
  if (text === undefined) throw new Error(`Cannot find module '${specifier}'`);
  const known = modules.get(text);
  if (known) return known;
  const { code } = transformSync(addStepCounts(name, text), {
    loader: name.endsWith('.ts') ? 'ts' : 'js',
    format: 'cjs',
    target: 'node26',
    tsconfigRaw: { compilerOptions: { experimentalDecorators: true } },
  });
  const module = compile(code);
  if (modules.size === MAX_CACHED_MODULES) modules.clear();
  modules.set(text, module);
  return module;
}

/** An endless loop is ended by a count rather than by a time limit, which would depend on the machine. */
function addStepCounts(name: string, text: string): string {
  const splices = listNodes(parse(name, text)).flatMap((node) => {
    if (!isFunction(node) && !isLoop(node)) return [];
    const { type, range } = (node as { body: Node }).body;
    if (type === AST_NODE_TYPES.BlockStatement) return [insertAt(range[0] + 1, 'countStep();')];
    const [open, close] = isLoop(node) ? ['{ countStep(); ', '}'] : ['(countStep(), ', ')'];
    return [insertAt(range[0], open), insertAt(range[1], close)];
  });
  return applyEdit(text, splices);
}
