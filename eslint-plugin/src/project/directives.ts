/** ESLint's configuration comments, for the views that run without ESLint. */
import pluginKit from '../lua-language/plugin-kit.cjs';
import type { Range } from '../types.js';
import type { RuleEntries } from './config.js';
import type { LineMap } from './parse/lines.js';
import type { Finding } from './records.js';

export interface Comment {
  readonly type: string;
  readonly value: string;
  readonly range: Range;
}

interface Directives {
  /** Levels and options that comments set for the whole file. */
  readonly rules: RuleEntries;
  readonly isDisabled: (finding: Pick<Finding, 'line' | 'range' | 'rule'>) => boolean;
}

export function readDirectives(comments: readonly Comment[], lines: LineMap): Directives {
  const rules = {};
  const switches: { offset: number; disables: boolean; names: string[] }[] = [];
  const singleLines: { line: number; names: string[] }[] = [];
  for (const { type, value: text, range } of comments) {
    if (!concernsLockproof(text)) continue;
    const parser = new (pluginKit.load().ConfigCommentParser)();
    const { label = '', value = '' } = parser.parseDirective(text.trim()) ?? {};
    const names = Object.keys(parser.parseListConfig(value));
    const { line } = lines.positionAt(range[1]);
    if (label === 'eslint-disable-line') singleLines.push({ line, names });
    else if (label === 'eslint-disable-next-line') singleLines.push({ line: line + 1, names });
    // ESLint reads the other directives only in block comments.
    else if (type === 'Line') continue;
    else if (label === 'eslint-disable' || label === 'eslint-enable')
      switches.push({ offset: range[0], disables: label === 'eslint-disable', names });
    else if (label === 'eslint') {
      const parsed = parser.parseJSONLikeConfig(value);
      if (parsed.ok) Object.assign(rules, parsed.config);
    }
  }
  return {
    rules,
    isDisabled({ line, range, rule }) {
      const applies = ({ names }: { names: string[] }): boolean => names.length === 0 || names.includes(rule);
      const last = switches.findLast((each) => each.offset <= range[0] && applies(each));
      return last?.disables === true || singleLines.some((each) => each.line === line && applies(each));
    },
  };
}

/** True for a directive that names one of our rules, or no rule. Others need not load ESLint's comment parser. */
const concernsLockproof = (text: string): boolean =>
  /^\s*eslint[a-z-]*(?:\s*$|\s+--|\s.*lockproof\/)/s.test(text);
