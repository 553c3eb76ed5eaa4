/** Code actions and edits, without a server. */
import type { Edit } from 'eslint-plugin-lockproof/project';
import { mapRange } from 'eslint-plugin-lockproof/project';
import { describe, expect, it } from 'vitest';
import { CodeActionTriggerKind, Range } from 'vscode-languageserver/node';
import { isDroppedOnSave } from '../../../extension/src/client/save-actions.ts';
import {
  annotate,
  disableFile,
  disableLine,
  findCommentStyle,
} from '../../../extension/src/server/analysis/comments.ts';
import { editsBetween } from '../../../extension/src/server/analysis/edits.ts';
import type { EditorFinding } from '../../../extension/src/server/analysis/types.ts';
import {
  asksForFixAll,
  asksForQuickFixes,
  listQuickFixes,
  toAction,
} from '../../../extension/src/server/answers/code-actions.ts';
import { findingsIn } from '../../../extension/src/server/answers/diagnostics.ts';

const uri = 'file:///stock.ts';
const rule = 'lockproof/no-blind-release';
const range = (line: number, start: number, end = start): Range => Range.create(line, start, line, end);
const finding: EditorFinding = {
  id: 'id',
  rule,
  severity: 'error',
  message: 'deletes the lock of another request',
  range: range(1, 6, 9),
  underline: range(1, 6, 9),
  page: 'file:///rules/no-blind-release.md',
  related: [],
  isInHelper: false,
  race: { key: 'key', steps: [], cost: '', expiresAfter: null },
};

const applyEdits = (text: string, edits: readonly Edit[]): string =>
  edits.reduceRight(
    (result, edit) => result.slice(0, edit.range[0]) + edit.text + result.slice(edit.range[1]),
    text,
  );

describe('quick fixes', () => {
  const client = { language: 'en', isExtension: true } as const;
  const edit = { textDocument: { uri, version: 7 }, edits: [{ range: finding.range, newText: '' }] };
  const safe = { title: 'Safe', isSafe: true, caveats: [], edits: [edit] };
  const unsafe = { ...safe, title: 'Add a TTL', isSafe: false, caveats: ['The TTL changes'] };

  it('move caveats that would not fit the title into a preview', () => {
    const caveats = ['The work now throws if it loses the lock. '.repeat(4)];
    const { title, edit: change } = toAction(uri, { ...unsafe, caveats }, client);
    expect(title).toBe('Unsafe: Add a TTL… (review its changes first)');
    expect(change?.changeAnnotations?.fix?.label).toContain(caveats[0]);
  });

  it('keep the first reason in a long title, and show all caveats in a warning', () => {
    const caveats = ['The TTL changes', 'Update the runbook. '.repeat(8)];
    const { title, command } = toAction(uri, { ...unsafe, caveats }, client);
    expect(title).toBe('Unsafe: Add a TTL. The TTL changes… (review its changes first)');
    expect(command?.arguments).toMatchObject([
      { message: `Unsafe: Add a TTL. ${caveats.join('. ')}`, isWarning: true },
    ]);
  });

  it('come once each, safe ones first, before the race and the disable comments', () => {
    const byHand = { title: 'By hand', message: '', links: [] };
    const offers = [[byHand], [unsafe], [safe, unsafe]].map((fixes) => ({
      finding,
      fixes,
      disableLine: edit,
      disableFile: edit,
    }));
    const actions = listQuickFixes(uri, offers, client);
    expect(actions.map(({ title, isPreferred }) => [title, isPreferred])).toEqual([
      ['Safe', true],
      ['Unsafe: Add a TTL. The TTL changes', false],
      ['By hand', false],
      ['Show the race', undefined],
      [`Disable ${rule} for this line`, undefined],
      [`Disable ${rule} for this file`, undefined],
    ]);
    expect(actions.filter(({ diagnostics }) => !diagnostics?.length)).toEqual([]);
    expect(actions[0]?.edit).toEqual({ documentChanges: [edit] });
  });

  it('get a preview if the user has not read what they change', () => {
    expect(toAction(uri, safe, client, true).edit?.changeAnnotations).toBeUndefined();
    expect(toAction(uri, unsafe, client, true).edit?.changeAnnotations).toMatchObject({
      fix: { label: 'Unsafe: Add a TTL. The TTL changes' },
      optional: { needsConfirmation: true },
    });
  });

  it.each([
    ['inside', range(1, 7), 1],
    ['at the start', range(1, 6), 1],
    ['at the end', range(1, 9), 1],
    ['around', Range.create(0, 0, 2, 0), 1],
    ['before', range(1, 0, 5), 0],
    ['behind', range(1, 10, 12), 0],
    ['on another line', range(0, 7), 0],
  ])('are planned where the selection touches the finding: %s', (_, selection, count) => {
    expect(findingsIn([finding], selection)).toHaveLength(count);
  });

  it.each([
    [undefined, true],
    [['quickfix'], true],
    [[''], true],
    [['quickfix.other'], false],
    [['source'], false],
  ])('are selected by kind: %j: %s', (only, expected) => {
    expect(asksForQuickFixes({ ...(only && { only }) })).toBe(expected);
  });
});

describe('all safe fixes', () => {
  const { Automatic, Invoked } = CodeActionTriggerKind;
  const own = 'source.fixAll.lockproof';

  it.each([
    [[own], [Automatic, Invoked, undefined]],
    [
      ['quickfix', own],
      [Automatic, Invoked, undefined],
    ],
    [['refactor', 'source'], [Invoked]],
    [undefined, []],
    [['source.fixAll'], []],
    [['source.fixAll.eslint'], []],
    [['source.fixAll', own], []],
    [[own, 'source.organizeImports'], []],
  ])('answer the kinds %j for the triggers %j', (only, expected) => {
    const triggers = [Automatic, Invoked, undefined].filter((triggerKind) =>
      asksForFixAll(uri, { ...(only && { only }), ...(triggerKind && { triggerKind }) }),
    );
    expect(triggers).toEqual(expected);
  });

  it('have to be named for a notebook, whose save looks like a menu', () => {
    expect(asksForFixAll('vscode-notebook-cell:/a.ipynb#1', { only: ['source'], triggerKind: Invoked })).toBe(
      false,
    );
  });

  it.each([
    [{ 'source.fixAll': 'explicit', [own]: 'explicit' }, true, true],
    [{ 'source.fixAll': 'explicit', [own]: 'explicit' }, false, false],
    [{ source: true, [own]: 'always' }, false, true],
    [['source.fixAll', own], true, true],
    [{ 'source.fixAll': 'explicit' }, true, false],
    [{ 'source.fixAll': 'explicit', [own]: 'never' }, true, false],
    [{ 'source.fixAll': 'never', [own]: 'explicit' }, true, false],
    [{ 'source.fixAll.eslint': 'explicit', [own]: 'explicit' }, true, false],
    [null, true, false],
  ])('are left to the extension by %j, explicit save %s: %s', (setting, isExplicit, expected) => {
    expect(isDroppedOnSave(setting, isExplicit)).toBe(expected);
  });
});

describe('directive comments', () => {
  const next = 'eslint-disable-next-line';
  const spanIn = (text: string, path: string) =>
    ({ rule, path, range: [text.indexOf('del('), text.length] }) as const;
  const apply = (text: string, edit: Edit | null) => edit && applyEdits(text, [edit]);

  it.each([
    ['a.js', 'a()\n  del(k)\n', `a()\n  // ${next} ${rule}\n  del(k)\n`],
    ['a.js', 'a()\r\n\tdel(k)\r\n', `a()\r\n\t// ${next} ${rule}\r\n\tdel(k)\r\n`],
    ['a.js', `// ${next} no-x -- why\ndel(k)`, `// ${next} no-x, ${rule} -- why\ndel(k)`],
    ['a.js', `/* ${next} a/b, c */\ndel(k)`, `/* ${next} a/b, c, ${rule} */\ndel(k)`],
    ['a.js', '<p>\n{del(k)}</p>', `<p>\n{/* ${next} ${rule} */}\n{del(k)}</p>`],
    ['a.js', '<p\n on={del(k)} />', `<p\n // ${next} ${rule}\n on={del(k)} />`],
    ['a.js', '`\n${del(k)}`', null],
    ['a.vue', '<script>del(k)</script>', null],
    ['a.lua', 'del(k)', `-- ${next} ${rule}\ndel(k)`],
    ['a.py', 'del(k)', `# ${next} ${rule}\ndel(k)`],
    ['a.py', 'a = \\\n  del(k)', null],
    ['a.go', 'a := `\ndel(k)`', null],
  ])('disable a line of %s: %j', (path, before, after) => {
    const span = spanIn(before, path);
    expect(apply(before, disableLine(before, span, findCommentStyle(before, span), 'eslint'))).toBe(after);
  });

  const own = 'lockproof-disable-next-line';
  it.each([
    ['a.go', '\tdel(k)', `\t// ${own} no-blind-release\n\tdel(k)`],
    ['a.js', `// ${own} a -- why\ndel(k)`, `// ${own} a, no-blind-release -- why\ndel(k)`],
    ['a.js', `// ${next} no-x\ndel(k)`, `// ${own} no-blind-release\n// ${next} no-x\ndel(k)`],
    ['a.js', `// ${own} a\n// @ts-ignore\ndel(k)`, `// ${own} a, no-blind-release\n// @ts-ignore\ndel(k)`],
  ])('disable a line of %s without ESLint: %j', (path, before, after) => {
    const span = spanIn(before, path);
    expect(apply(before, disableLine(before, span, findCommentStyle(before, span), 'lockproof'))).toBe(after);
  });

  it('disable a Python file below its encoding', () => {
    const text = '# -*- coding: gbk -*-\ndel(k)';
    expect(apply(text, disableFile(text, spanIn(text, 'a.py'), 'lockproof'))).toBe(
      '# -*- coding: gbk -*-\n# lockproof-disable no-blind-release\ndel(k)',
    );
  });

  it.each(['', '#!/bin/x\n'])('disable a file, below %j', (top) => {
    const text = `${top}a\ndel(k)`;
    expect(apply(text, disableFile(text, spanIn(text, 'a.js'), 'eslint'))).toBe(
      `${top}/* eslint-disable ${rule} */\na\ndel(k)`,
    );
  });

  it.each([
    ['a.py', '  del(k)', '  # lockproof: lock\n  del(k)'],
    ['a.js', 'del(k) // lockproof: not-a-lock', 'del(k) // lockproof: lock'],
    ['a.js', `// ${next} x\ndel(k)`, `// lockproof: lock\n// ${next} x\ndel(k)`],
    [
      'a.js',
      'a() // lockproof: not-a-lock\ndel(k)',
      'a() // lockproof: not-a-lock\n// lockproof: lock\ndel(k)',
    ],
  ])('annotate a command of %s: %j', (path, before, after) => {
    expect(apply(before, annotate(before, spanIn(before, path), 'lock'))).toBe(after);
  });
});

it('edits between two texts touch the lines that differ and no others', () => {
  const before = 'a\nb\nc\r\nd\ne';
  for (const after of [before, 'a\nB\nc\r\nd\ne\n', '', `x\n${before}`, 'a\nc\r\nd\n\ne']) {
    const edits = editsBetween(before, after);
    expect(applyEdits(before, edits)).toBe(after);
    if (after !== '') expect(edits.every(({ range: [start, end] }) => end - start <= 2)).toBe(true);
  }
});

it.each([
  [[0, 2], 'cde'],
  [[2, 2], 'cde'],
  [[3, 4], 'cXYe'],
  [[1, 6], 'XY'],
  [[5, 7], 'cde'],
] as const)('maps a range through a replacement of %j', (replaced, expected) => {
  const edits = [{ range: replaced, text: 'XY' }];
  expect(applyEdits('abcdefg', edits).slice(...mapRange([2, 5], edits))).toBe(expected);
});
