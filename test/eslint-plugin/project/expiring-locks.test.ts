/** A lock without a release is checked for what it does when Redis fails. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const caught = (key: string, fallback: string): string => `
  if (!(await redis.set('${key}', '1', 'EX', 120, 'NX').catch(() => ${fallback}))) return;`;

const tried = (fallback: string): string => `
  let isMine; try { isMine = await redis.set('payout:lock', '1', 'EX', 120, 'NX'); } catch { isMine = ${fallback}; }
  if (!isMine) return;`;

test.each([
  ['strict', caught('payout:lock', "'OK'"), ['errorCountsAsAcquired', 'acquireWithoutToken']],
  ['strict', tried('true'), ['errorCountsAsAcquired', 'acquireWithoutToken']],
  ['strict', caught('payout:lock', 'null'), ['acquireWithoutToken']],
  ['strict', tried('false'), ['acquireWithoutToken']],
  ['strict', caught('payout:seen', "'OK'"), []],
  ['recommended', caught('payout:lock', "'OK'"), ['acquireWithoutToken']],
] as const)('%s: %s', async (preset, acquire, expected) => {
  const code = `${CLIENT}export async function payOut() {${acquire}\n  await bank.transfer();\n}`;
  const { summarize, locks } = setUp({ 'payout.js': code }, { preset });
  const { findings } = await summarize('payout.js');
  expect(findings.map(({ messageId }) => messageId)).toEqual(expected);
  expect((await locks()).map(({ verdict }) => verdict)).not.toContain('pass');
});
