/** The built plugin on a file of the Go package `order`. */
import type { Linter } from 'eslint';
import go from 'eslint-plugin-lockproof/go';
import { lintPackage, shown, type Options } from './lint-package.ts';

const inPackage = (body: string): string => `package order\n${body}`;

/** @param body what stands below the name of the package */
export function lintGoWithContexts(
  body: string,
  { beside = {}, ...options }: Options = {},
): Linter.LintMessage[] {
  const others = Object.entries(beside).map(([name, text]) => [name, inPackage(text)] as const);
  return lintPackage(go, 'order.go', inPackage(body), { ...options, beside: Object.fromEntries(others) });
}

/** Most programs here release on the request's context for brevity. That defect is tested in `ordering/languages.test.ts`. */
export const lintGo = (body: string, options?: Options): Linter.LintMessage[] =>
  lintGoWithContexts(body, options).filter(({ messageId }) => messageId !== 'cancellableRelease');

export const found = (body: string, options?: Options): string[] =>
  shown(inPackage(body), lintGo(body, options));
