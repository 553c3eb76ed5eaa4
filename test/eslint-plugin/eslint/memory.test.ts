/** The plugin does not keep the linter's trees. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { WRONG } from '../project/samples.ts';

const SCRIPT = `
import { setImmediate } from 'node:timers/promises';
import { Linter } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import * as espree from 'espree';

const linter = new Linter();
const lint = (text, parser, name) =>
  linter.verify(text, [lockproof.configs.recommended, { languageOptions: { parser } }], name).length;
const findings = lint(process.argv[1], espree, 'a.js');
const tree = new WeakRef(linter.getSourceCode().ast);
lint('work();', { parse: espree.parse }, 'b.js');
await setImmediate();
gc();
console.log(JSON.stringify({ findings, isKept: !!tree.deref() }));`;

test('the tree of a file with a lock is dropped at the next file, even if that has another parser', () => {
  const args = ['--expose-gc', '--input-type=module', '--eval', SCRIPT, WRONG];
  const output = execFileSync(process.execPath, args, { cwd: import.meta.dirname, encoding: 'utf8' });
  expect(JSON.parse(output)).toEqual({ findings: 1, isKept: false });
});
