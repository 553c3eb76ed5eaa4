/** The programs that `test/full/languages.test.ts` compiles and races all get a safe fix. */
import { describe, expect, test } from 'vitest';
import { fixProject } from '../fixes/fix-project.ts';
import { GO_PROGRAMS } from './programs/go.ts';
import { JAVA_PROGRAMS } from './programs/java.ts';
import { PYTHON_PROGRAMS } from './programs/python.ts';

describe.each([
  ['job.go', GO_PROGRAMS],
  ['Job.java', JAVA_PROGRAMS],
  ['job.py', PYTHON_PROGRAMS],
])('%s', (file, programs) => {
  test.each(programs)('$name', async ({ source, fixed, lacksFinally }) => {
    const { files, left } = await fixProject({ 'go.mod': 'module shop\n\ngo 1.21\n', [file]: source });
    expect(left.map(({ messageId }) => messageId)).toEqual(lacksFinally ? ['throwsLocked'] : []);
    expect(files[file]).toContain(fixed);
  });
});
