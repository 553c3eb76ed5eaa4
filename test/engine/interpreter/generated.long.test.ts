/** Whatever a program does: when the interpreter knows an answer, it is that of Node. Where it has to branch, one path is. */
import { parse } from 'espree';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import type { Program } from '../../../eslint-plugin/engine/syntax.ts';
import { IS_DEEP } from '../../support/depth.ts';
import { program } from './program.ts';
import { agree, interpret, interpretPaths, startReality, UNKNOWN, type Outcome } from './run-both.ts';

const reality = startReality();
afterAll(reality.stop);

/** Always the same few programs, so that a failure is that of a change; the long run looks for new ones. */
const SAME = { numRuns: 150, seed: 3 };
const options = IS_DEEP ? { numRuns: 5_000 } : SAME;

const OR_NOT_ITERABLE = 'or its return value is not iterable';

/**
 * The interpreter names the method. Node quotes all of `a.b().trim is not a function`, says `undefined` inside a computed key,
 * and names a second possible cause where the result is iterated.
 */
const withNodeWording = (ours: Outcome, real: Outcome): Outcome =>
  ours.map((line, index) =>
    line
      .replace(
        /\w+(?= is not a function)/,
        real[index]?.includes('"undefined is not a function') ? 'undefined' : `${UNKNOWN}$&`,
      )
      .replace('is not a function', real[index]?.includes(OR_NOT_ITERABLE) ? `$& ${OR_NOT_ITERABLE}` : '$&'),
  );

test('any program logs what it logs in Node, and little stays unknown', { timeout: 600_000 }, async () => {
  let known = 0;
  await fc.assert(
    fc.property(program, async (code) => {
      const tree: unknown = parse(code, { range: true, ecmaVersion: 'latest' });
      const ours = interpret(tree as Program);
      // It counts as unknown.
      if (!ours) return;
      if (!ours.join().includes(UNKNOWN)) known++;
      const real = await reality.run(code);
      const isReal = (outcome: Outcome) => agree(withNodeWording(outcome, real), real);
      if (!isReal(ours) && !interpretPaths(tree as Program).some(isReal)) expect(ours).toEqual(real);
    }),
    options,
  );
  expect(known / options.numRuns).toBeGreaterThan(0.9);
});

test.each([
  ['{}', ['"other"']],
  ['new Box()', ['"one"', '"other"']],
])('a case on Math.max(%s) has the paths %j', (argument, logs) => {
  const code = `class Box {} function main() { switch (1) { case Math.max(${argument}): log('one'); break; default: log('other'); } }`;
  const tree: unknown = parse(code, { range: true, ecmaVersion: 'latest' });
  expect(interpretPaths(tree as Program).map(([first]) => first)).toEqual(logs);
});

test.each(['length', '0'])('the %s of a text with an unknown part is unknown', (name) => {
  const code = `function main() { log(\`id:\${Math.random()}\`['${name}']); }`;
  const tree: unknown = parse(code, { range: true, ecmaVersion: 'latest' });
  expect(interpret(tree as Program)?.[0]).toContain(UNKNOWN);
});

test('a list with an unknown item has no known order', () => {
  const code = 'class Box {} function main() { log([3, 1, 2 | Math.max(new Box())].toSorted()); }';
  const tree: unknown = parse(code, { range: true, ecmaVersion: 'latest' });
  expect(interpret(tree as Program)?.[0]).toBe(`[${UNKNOWN},${UNKNOWN},${UNKNOWN}]`);
});
