/** A correct lock helper without a lock word, and a caller that misuses it. */
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

export const COMPARE = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;

export const BERTHS = `${CLIENT}export class Berths {
  async occupy(key: string, ttlMs: number) {
    const token = crypto.randomUUID();
    if (!(await redis.set(key, token, 'PX', ttlMs, 'NX'))) throw new Error('taken');
    return token;
  }
  async vacate(key: string, token: string) {
    if (!(await redis.eval(${COMPARE}, 1, key, token))) console.warn('lost', key);
  }
}`;

/** Returns early while it holds the key. */
export const leak = (berths: string): string => `const token = await ${berths}.occupy('berth:' + id, 9000);
  if (await isEmpty(id)) return;
  try { await lift(id); } finally { await ${berths}.vacate('berth:' + id, token); }`;

export async function rulesOf(files: Record<string, string>, name = 'main.ts'): Promise<string[]> {
  const { findings } = await setUp(files).summarize(name);
  return findings.map(({ rule }) => rule.replace('lockproof/', ''));
}
