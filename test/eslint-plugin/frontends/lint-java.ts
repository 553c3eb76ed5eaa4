/** The built plugin on a Java file: `com/shop/order/OrderService.java`. */
import type { Linter } from 'eslint';
import java from 'eslint-plugin-lockproof/java';
import { lintPackage, shown, type Options } from './lint-package.ts';

const inShop = (path: string): string => `com/shop/${path}`;

/** @param options with paths below `com/shop` */
export function lintJava(text: string, { beside = {}, ...options }: Options = {}): Linter.LintMessage[] {
  const others = Object.entries(beside).map(([path, content]) => [inShop(path), content] as const);
  return lintPackage(java, inShop('order/OrderService.java'), text, {
    ...options,
    beside: Object.fromEntries(others),
  });
}

export const found = (text: string, options?: Options): string[] => shown(text, lintJava(text, options));
