// The figures as tables, in both languages.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import lockproof from 'eslint-plugin-lockproof';
import { format } from 'prettier';
import { between, table } from '../generate/texts.mjs';

const root = join(import.meta.dirname, '../..');

const PAGES = {
  'docs/quality.md': {
    heads: ['rule', 'wrong calls', 'found', 'false alarms', 'precision', 'recall'],
    all: 'all',
    intro: (version, calls, repositories) =>
      `Version ${version}, measured on ${calls} calls in ${repositories} repositories:`,
    rest: (count) =>
      `${count} more reports in the same files are about calls without a label. They are not counted.`,
  },
  'docs/quality.zh-CN.md': {
    heads: ['规则', '错误的调用', '找到', '误报', '精确率', '召回率'],
    all: '全部',
    intro: (version, calls, repositories) =>
      `版本 ${version}，在 ${repositories} 个仓库的 ${calls} 处调用上测得：`,
    rest: (count) => `同样的文件里还有 ${count} 条报告，涉及没有标注的调用，不计入。`,
  },
};

const percent = (part, whole) => (whole === 0 ? '–' : `${Math.round((100 * part) / whole)} %`);

function row(name, scores) {
  const [found, missed, alarms] = ['found', 'missed', 'false alarm'].map(
    (what) => scores.filter((each) => each.what === what).length,
  );
  return [
    name,
    found + missed,
    found,
    alarms,
    percent(found, found + alarms),
    percent(found, found + missed),
  ];
}

export async function writePages(language, results, repositories) {
  const scores = results.filter(({ what }) => what !== 'not judged');
  const calls = repositories.flatMap(({ places }) => places).filter(({ verdict }) => verdict !== 'unsure');
  const rules = [...new Set(scores.map(({ rule }) => rule))].sort();
  for (const [page, { heads, all, intro, rest }] of Object.entries(PAGES)) {
    const file = join(root, page);
    const rows = rules.map((rule) =>
      row(
        `\`${rule}\``,
        scores.filter((each) => each.rule === rule),
      ),
    );
    const text = [
      intro(lockproof.meta.version, calls.length, repositories.length),
      table(heads, [...rows, row(all, scores)]),
      rest(results.length - scores.length),
    ].join('\n\n');
    const changed = between(readFileSync(file, 'utf8'), language, text);
    writeFileSync(file, await format(changed, { parser: 'markdown', printWidth: 110 }));
  }
}
