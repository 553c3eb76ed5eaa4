/** Comments that disable or configure rules: Lockproof's own, and ESLint's for the views that run without ESLint. */
import { vendor } from '../support/vendor.ts';
import type { Range } from '../support/types.ts';
import type { RuleEntries } from '../workspace/config.ts';
import { LineMap } from '../frontends/parse/lines.ts';
import { RULE_PREFIX } from './prefix.ts';

export interface Comment {
  readonly type: string;
  readonly value: string;
  readonly range: Range;
}

/** One comment that disables rules. */
export interface Disable {
  readonly range: Range;
  readonly isOwn: boolean;
  /** With their prefix. Empty for all rules. */
  readonly names: readonly string[];
  /** @param rule without its prefix */
  readonly hides: (rule: string, range: Range) => boolean;
}

export interface Directives {
  readonly disables: readonly Disable[];
  /** Levels and options that comments set for the whole file. */
  readonly rules: RuleEntries;
  readonly mayDisable: boolean;
  /** @param rule without its prefix */
  readonly isDisabled: (rule: string, range: Range) => boolean;
}

const OWN = /^\s*lockproof-(?:dis|en)able/;
/** ESLint's directives that name one of our rules, or no rule. The others need not load the comment parser. */
const OF_ESLINT = /^\s*eslint[a-z-]*(?:\s*$|\s+--|\s.*lockproof\/)/s;

/** @param underEslint leaves ESLint's directives to ESLint, which reports unused ones and can be told to ignore them */
export function readDirectives(text: string, comments: readonly Comment[], underEslint = false): Directives {
  const lines = new LineMap(text);
  const lineAt = (offset: number): number => lines.positionAt(offset).line;
  const rules = {};
  const switches: (Omit<Disable, 'hides'> & { disables: boolean })[] = [];
  const singleLines: (Omit<Disable, 'hides'> & { line: number })[] = [];
  for (const { type, value: content, range } of comments) {
    const isOwn = OWN.test(content);
    if (!isOwn && (underEslint || !OF_ESLINT.test(content))) continue;
    const parser = new (vendor.pluginKit().ConfigCommentParser)();
    const { label = '', value = '' } = parser.parseDirective(content.trim()) ?? {};
    const action = label.replace(/^(?:lockproof|eslint)-/, '');
    const names = Object.keys(parser.parseListConfig(value)).map((name) =>
      isOwn && !name.includes('/') ? RULE_PREFIX + name : name,
    );
    if (action === 'disable-line') singleLines.push({ range, isOwn, names, line: lineAt(range[1]) });
    else if (action === 'disable-next-line') {
      const end = isOwn ? skipCommentLines(text, comments, range[1]) : range[1];
      singleLines.push({ range, isOwn, names, line: lineAt(end) + 1 });
    }
    // ESLint reads its other directives only in block comments.
    else if (type === 'Line' && !isOwn) continue;
    else if (action === 'disable' || action === 'enable')
      switches.push({ range, isOwn, names, disables: action === 'disable' });
    else if (label === 'eslint') {
      const parsed = parser.parseJSONLikeConfig(value);
      if (parsed.ok) Object.assign(rules, parsed.config);
    }
  }
  const covers = (names: readonly string[], rule: string): boolean =>
    names.length === 0 || names.includes(RULE_PREFIX + rule);
  // `eslint-enable` does not end a `lockproof-disable`, nor the reverse.
  const findSwitch = (isOwn: boolean, rule: string, [start]: Range): object | undefined =>
    switches.findLast((each) => each.isOwn === isOwn && each.range[0] <= start && covers(each.names, rule));
  const onLines = singleLines.map(({ line, ...comment }): Disable => ({
    ...comment,
    hides: (rule, [start]) => line === lineAt(start) && covers(comment.names, rule),
  }));
  const onRegions = switches
    .filter(({ disables }) => disables)
    .map((each): Disable => ({
      ...each,
      hides: (rule, range) => findSwitch(each.isOwn, rule, range) === each,
    }));
  const disables = [...onRegions, ...onLines];
  return {
    disables,
    rules,
    mayDisable: switches.length + singleLines.length > 0,
    isDisabled: (rule, range) => disables.some(({ hides }) => hides(rule, range)),
  };
}

/** The end of the last comment line that directly follows `offset`. Other tools' directives also have to stand next to the code. */
function skipCommentLines(text: string, comments: readonly Comment[], offset: number): number {
  let end = offset;
  for (const { range } of comments) {
    if (range[0] < end) continue;
    const isNext = /^[ \t\r]*\n[ \t]*$/.test(text.slice(end, range[0]));
    if (!isNext || !/^[ \t\r]*\n/.test(text.slice(range[1]))) break;
    end = range[1];
  }
  return end;
}
