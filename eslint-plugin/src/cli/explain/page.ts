/** Reads the installed rule pages and language guides. All rule pages share one structure. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { INSTALL_FOLDER, IS_SOURCE } from '../../install-folder.ts';

/** Returns the section on Go, Java or Python of the page that they share. */
export const readGuide = (language: string): string =>
  readFileSync(join(INSTALL_FOLDER, IS_SOURCE ? '../../docs' : '.', 'languages.md'), 'utf8')
    .split(/^## /m)
    .find((section) => /^\w+/.exec(section)?.[0].toLowerCase() === language) ?? '';

interface Explanation {
  readonly rule: string;
  readonly description: string;
  /** What goes wrong without the rule. */
  readonly why: string;
  /** Code that the rule accepts. */
  readonly right: string;
}

const RIGHT_CODE = /^```\w+ right.*\n([^]*?)^```$/m;
const FIXED_CODE = /^```\w+ (?:fixed|suggested).*\n([^]*?)^```$/m;

export function parseExplanation(page: string): Explanation {
  const text = (part: RegExp): string => part.exec(page.replaceAll('\r\n', '\n'))?.[1] ?? '';
  return {
    rule: text(/^# `([^`]+)`$/m),
    description: text(/<!-- rule:start -->\n\n(.+)/),
    // Links lead to files beside the page.
    why: text(/^## .+\n\n(.+)/m).replace(/\[([^\]]+)\]\([^)]+\)/g, '$1'),
    right: text(RIGHT_CODE) || text(FIXED_CODE),
  };
}
