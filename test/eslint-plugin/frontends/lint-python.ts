/** The built plugin on a Python file: `shop/orders.py`. */
import type { Linter } from 'eslint';
import python from 'eslint-plugin-lockproof/python';
import { lintPackage, shown, type Options } from './lint-package.ts';

export const lintPython = (text: string, options: Options = {}): Linter.LintMessage[] =>
  lintPackage(python, 'shop/orders.py', text, options);

export const found = (text: string, options?: Options): string[] => shown(text, lintPython(text, options));
