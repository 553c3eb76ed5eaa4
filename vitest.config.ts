/** Each test file is in one project, so `npx vitest run FILE` runs any of them. `npm test` runs the quick ones. */
import { defineSuites, TEST_FILES } from './test/support/suites.ts';

/** The first quarter of the golden cases counts as quick. */
const isSlow = (file: string): boolean => /(?:\.long|\/golden\/part-[2-4])\.test\.ts$/.test(file);

export default defineSuites({
  slow: TEST_FILES.filter(isSlow),
  quick: TEST_FILES.filter((file) => !isSlow(file)),
});
