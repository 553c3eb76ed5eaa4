/** The trial behind ESLint's fixes takes back what `check --fix` would. */
import { expect, test } from 'vitest';
import { Session } from '../../../eslint-plugin/src/api/session.ts';
import { listFindings } from '../../../eslint-plugin/src/eslint/findings.ts';
import { completeFixes, type PlannedFinding } from '../../../eslint-plugin/src/eslint/whole-fix.ts';
import { planFix } from '../../../eslint-plugin/src/fixes/index.ts';
import type { Rewrite } from '../../../eslint-plugin/src/fixes/result.ts';
import { RULE_DEFINITIONS } from '../../../eslint-plugin/src/rules/index.ts';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, CLIENT } from '../project/samples.ts';
import { manifest } from '../fixes/fix-project.ts';

const section = (name: string): string => blindLock(`'${name}:lock:' + id`).replace('load', name);

/** Stands for a fault that the verifier has missed: the fix also adds a key that has no fix of its own. */
function addFault(fix: Rewrite): Rewrite {
  const text =
    "export async function hold(work) { await redis.set('hold:lock', 'me', 'NX'); await work(); await redis.del('hold:lock'); }\n";
  const files = fix.files.map((file) => ({
    ...file,
    after: file.after + text,
    edits: [...file.edits, { range: [file.before.length, file.before.length] as [number, number], text }],
  }));
  return { ...fix, files, footprint: undefined };
}

test('a lock whose fix adds a finding is left, and the other locks of its file are fixed', () => {
  const text = CLIENT + section('pack') + section('ship');
  const { root, at } = setUp({ 'package.json': manifest(true), 'run.js': text });
  const { model } = new Session({ root });
  const path = at('run.js');
  const rules = new Map(
    RULE_DEFINITIONS.filter(({ preset }) => preset === 'recommended').map((rule) => [rule, {}]),
  );
  const file = model.open(path);
  const findings = (file ? listFindings(model, file, rules) : []).map((finding): PlannedFinding => {
    const fix = planFix(finding.request) as Rewrite;
    return {
      ...finding,
      isReported: true,
      firstStep: finding.keyPattern?.startsWith('pack') ? addFault(fix) : fix,
    };
  });

  const [ofPack, ofShip] = completeFixes({ model, rules, path, text }, findings).values();
  expect(ofPack).toBe('addsFinding');
  if (typeof ofShip !== 'object') throw new Error(`The other lock has no fix: ${ofShip}`);
  const fixed = text.slice(0, ofShip.range[0]) + ofShip.text + text.slice(ofShip.range[1]);
  expect(fixed).toContain(section('pack'));
  expect(fixed).not.toContain(section('ship'));
  expect(model.readCode(path)).toBe(text);
});
