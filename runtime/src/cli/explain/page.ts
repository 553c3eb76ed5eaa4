/** Reads the installed rule pages and language guides. All rule pages share one structure. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../installation.js';

export const readGuide = (language: string): string =>
  readFileSync(join(packageFolder, `dist/cli/${language}.md`), 'utf8');

interface Explanation {
  readonly rule: string;
  readonly description: string;
  /** What goes wrong without the rule. */
  readonly why: string;
  /** Code that the rule accepts. */
  readonly right: string;
}

const PARTS = {
  rule: /^# `([^`]+)`$/m,
  description: /<!-- rule:start -->\n\n(.+)/,
  why: /^## .+\n\n(.+)/m,
  right: /^```\w+ right.*\n([^]*?)^```$/m,
  fixed: /^```\w+ (?:fixed|suggested).*\n([^]*?)^```$/m,
};

export function parseExplanation(page: string): Explanation {
  const text = (part: RegExp): string => part.exec(page.replaceAll('\r\n', '\n'))?.[1] ?? '';
  return {
    rule: text(PARTS.rule),
    description: text(PARTS.description),
    // Links lead to files beside the page.
    why: text(PARTS.why).replace(/\[([^\]]+)\]\([^)]+\)/g, '$1'),
    right: text(PARTS.right) || text(PARTS.fixed),
  };
}
