/** `npm run test:deep`: the sampled and the random tests at their full size. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineSuites, TEST_FILES } from './test/support/suites.ts';

const hasDepth = (file: string): boolean =>
  /\b(?:IS_DEEP|isInShare|testGoldenCases)\b/.test(readFileSync(join(import.meta.dirname, file), 'utf8'));

export default defineSuites({ deep: TEST_FILES.filter(hasDepth) }, { isDeep: true });
