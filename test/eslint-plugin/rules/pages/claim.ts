/** What the fence of a block claims, held against the plugin. */
import { expect } from 'vitest';
import { nameOf } from '../../../support/hosts/eslint.ts';
import { applyDiff } from './diff.ts';
import { fixedBy, messagesOf, suggestedBy } from './lint-block.ts';
import type { Block } from './page.ts';

/** `blindDelete@7` on the page of `no-blind-release` is `no-blind-release/blindDelete@7`. */
export const reportNamed = (claim: string, rule: string): string =>
  claim.includes('/') ? claim : `${rule}/${claim}`;

const originOf = (block: Block): Block => {
  if (!block.origin) throw new Error(`${block.name}: there is no wrong block before it`);
  return block.origin;
};

const CLAIMS: Record<Block['kind'], (block: Block, rule: string) => void> = {
  wrong(block, rule) {
    const messages = messagesOf(block, rule);
    // The line is compared only where the fence names it.
    const found = messages.map((message, index) =>
      block.claims[index]?.includes('@') ? `${nameOf(message)}@${message.line}` : nameOf(message),
    );
    expect(found).toEqual(block.claims.map((claim) => reportNamed(claim, rule)));
    expect(found).not.toEqual([]);
    const lines = messages.filter(({ ruleId }) => ruleId === `lockproof/${rule}`).map(({ line }) => line);
    expect(block.markedLines).toEqual([...new Set(lines)]);
  },
  right(block, rule) {
    expect(messagesOf(block, rule).map(nameOf)).toEqual([]);
  },
  silent(block, rule) {
    const others = (ruleId: string | null): boolean => ruleId !== null && ruleId !== `lockproof/${rule}`;
    const messages = messagesOf(block, rule).filter(({ ruleId }) => !others(ruleId));
    expect(messages.map(nameOf)).toEqual([]);
  },
  fixed(block, rule) {
    const origin = originOf(block);
    const patched = applyDiff(origin.code, block.code);
    expect(fixedBy(origin, rule)).toBe(patched);
    expect(messagesOf(origin, rule, patched).map(nameOf)).toEqual([]);
  },
  suggested(block, rule) {
    const origin = originOf(block);
    const patched = applyDiff(origin.code, block.code);
    expect(suggestedBy(origin, rule)).toBe(patched);
    expect(messagesOf(origin, rule, patched).filter(({ fatal }) => fatal)).toEqual([]);
  },
};

export function checkClaim(block: Block, rule: string): void {
  CLAIMS[block.kind](block, rule);
}
