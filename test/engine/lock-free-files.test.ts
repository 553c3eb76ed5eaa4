/** A file without a lock of its own costs no run. */
import { parse } from 'eslint-plugin-lockproof/project';
import { analyze } from 'lockproof-engine';
import { expect, test } from 'vitest';

test.each([
  'export const create = (config) => Commands.extend(config);',
  'export function close(connection) { connection.release(); }',
])('a bare release of an argument is left to its callers: %s', (text) => {
  expect(analyze(parse('a.js', text)).traces).toEqual([]);
});
