/** A rule's page as data: its headings and its code blocks, with what their fences claim. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readMarkdown, type Fence } from '../../../support/markdown.ts';
import { root } from '../../../support/project.ts';

const FOLDER = join(root, 'eslint-plugin/docs/rules');

const KINDS = ['wrong', 'right', 'silent', 'fixed', 'suggested'] as const;

const MARK = / (?:\/\/|--) (?:reported|在此报告)$/;

export interface Block extends Fence {
  /** `no-blind-release.md:40 ts wrong blindDelete`. */
  name: string;
  kind: (typeof KINDS)[number];
  /** The reports that a `wrong` block expects. */
  claims: string[];
  /** The lines that the page marks as reported by its rule. `code` is without the marks. */
  markedLines: number[];
  /** Only the page's rule looks at it. */
  only: boolean;
  /** Of the page's rule. */
  options: Record<string, unknown> | null;
  /** `settings.lockproof`. */
  settings: Record<string, unknown>;
  /** The path of the file that it stands for; the name of a `.lua` file is evidence of a lock. */
  file: string;
  /** The page's first `wrong` block, to which a diff applies. */
  origin: Block | null;
}

export interface Page {
  /** With their level: `## Why`. */
  headings: string[];
  blocks: Block[];
}

export function readPage(rule: string, language: 'en' | 'zh'): Page {
  const file = `${rule}${language === 'zh' ? '.zh-CN' : ''}.md`;
  const path = join(FOLDER, file);
  const { headings, fences } = readMarkdown(file, readFileSync(path, 'utf8'));
  const page: Page = { headings, blocks: [] };
  for (const fence of fences) {
    page.blocks.push(blockOf(fence, `${file}:${fence.line}`, page.blocks));
  }
  return page;
}

/** The blocks of a rule's English page, and then the examples of what that page says only in words. */
export function readExamples(rule: string): Block[] {
  const { blocks } = readPage(rule, 'en');
  const file = `${rule}.txt`;
  const text = readFileSync(join(import.meta.dirname, '../../fixtures/rule-examples', file), 'utf8');
  const { fences } = readMarkdown(file, text);
  return [...blocks, ...fences.map((fence) => blockOf(fence, `${file}:${fence.line}`, blocks))];
}

function blockOf(code: Fence, place: string, before: Block[]): Block {
  const name = `${place} ${code.info}`;
  const [, second, ...words] = code.info.split(' ');
  const kind = KINDS.find((k) => k === second);
  if (!kind) throw new Error(`${name}: a block is of one of the kinds ${KINDS.join(', ')}`);
  const textOf = (key: string): string | null =>
    words.find((word) => word.startsWith(`${key}=`))?.slice(key.length + 1) ?? null;
  const valueOf = (key: string): Record<string, unknown> | null =>
    JSON.parse(textOf(key) ?? 'null') as Record<string, unknown> | null;
  const lines = code.code.split('\n');
  return {
    ...code,
    code: lines.map((line) => line.replace(MARK, '')).join('\n'),
    markedLines: lines.flatMap((line, index) => (MARK.test(line) ? index + 1 : [])),
    name,
    kind,
    claims: words.filter((word) => word !== 'only' && !/^\w+=/.test(word)),
    only: words.includes('only'),
    options: valueOf('options'),
    settings: valueOf('settings') ?? {},
    file: textOf('file') ?? `stock.${code.language}`,
    origin: before.find((block) => block.kind === 'wrong') ?? null,
  };
}
