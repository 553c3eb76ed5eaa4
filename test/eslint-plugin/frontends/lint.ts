/** Lints a text as `order.go` of the package `order`, as `com/shop/order/OrderService.java`, or as `shop/orders.py`. */
import { readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import type { Linter } from 'eslint';
import go from 'eslint-plugin-lockproof/go';
import java from 'eslint-plugin-lockproof/java';
import python from 'eslint-plugin-lockproof/python';
import { lintInProject, plugin } from '../../support/hosts/eslint.ts';
import { readMarkdown } from '../../support/markdown.ts';

export interface Options {
  preset?: 'recommended' | 'strict';
  language?: 'en' | 'zh-CN';
  /** The texts of other files, by their paths. */
  beside?: Readonly<Record<string, string>>;
}

/** @param file the path of the text within the package */
function lintPackage(
  parser: Linter.Parser,
  file: string,
  text: string,
  { preset = 'recommended', language = 'en', beside = {} }: Options,
): Linter.LintMessage[] {
  const files = [`**/*${extname(file)}`];
  const config: Linter.Config = {
    files,
    languageOptions: { parser },
    settings: { lockproof: { language } },
  };
  return lintInProject({ ...beside, [file]: text }, file, [{ ...plugin.configs[preset], files }, config]);
}

/** Each finding as the code that it begins at, up to the arguments of a call, and its rule. */
function shown(text: string, messages: readonly Linter.LintMessage[]): string[] {
  const lines = text.split('\n');
  return messages.map(({ line, column, ruleId, message }) => {
    const code = (lines[line - 1]?.slice(column - 1) ?? '').replace('opsForValue().', '');
    return ruleId ? `${code.split('(')[0] ?? ''}: ${ruleId.replace('lockproof/', '')}` : message;
  });
}

const inPackage = (body: string): string => `package order\n${body}`;

/** @param body what stands below the name of the package */
export function lintGoWithContexts(
  body: string,
  { beside = {}, ...options }: Options = {},
): Linter.LintMessage[] {
  const others = Object.entries(beside).map(([name, text]) => [name, inPackage(text)] as const);
  return lintPackage(go, 'order.go', inPackage(body), { ...options, beside: Object.fromEntries(others) });
}

/** Most programs here release on the request's context for brevity. That defect is tested in `rules/ordering/languages.test.ts`. */
export const lintGo = (body: string, options?: Options): Linter.LintMessage[] =>
  lintGoWithContexts(body, options).filter(({ messageId }) => messageId !== 'cancellableRelease');

export const foundInGo = (body: string, options?: Options): string[] =>
  shown(inPackage(body), lintGo(body, options));

const inShop = (path: string): string => `com/shop/${path}`;

/** @param options with paths below `com/shop` */
export function lintJava(text: string, { beside = {}, ...options }: Options = {}): Linter.LintMessage[] {
  const others = Object.entries(beside).map(([path, content]) => [inShop(path), content] as const);
  return lintPackage(java, inShop('order/OrderService.java'), text, {
    ...options,
    beside: Object.fromEntries(others),
  });
}

export const foundInJava = (text: string, options?: Options): string[] =>
  shown(text, lintJava(text, options));

export const lintPython = (text: string, options: Options = {}): Linter.LintMessage[] =>
  lintPackage(python, 'shop/orders.py', text, options);

export const foundInPython = (text: string, options?: Options): string[] =>
  shown(text, lintPython(text, options));

/** The lock with a fixed value and a release in two steps, of which the guide shows the right form. */
export function readWrongLock(language: string): string {
  const path = join(import.meta.dirname, '../fixtures/wrong-locks.txt');
  const { fences } = readMarkdown(path, readFileSync(path, 'utf8'));
  return fences.find((fence) => fence.language === language)?.code ?? '';
}
