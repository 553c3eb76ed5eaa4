/** The commands that a summary suggests. */
import { expect, test } from 'vitest';
import { check } from './lockproof.js';
import { LINTER, project, WRONG } from './project.js';

test("a line break in a file's name stays inside the hint's line", async () => {
  const name = 'x\n::error::y.js';
  const { stdout } = await check(project(LINTER, { [name]: WRONG }), name);
  expect(stdout).toContain("$'x\\x0a::error::y.js'");
  expect(stdout).not.toMatch(/^\s*::error::/m);
});
