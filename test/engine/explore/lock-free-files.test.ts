/** A file without a lock of its own costs no run. */
import { parse } from 'eslint-plugin-lockproof/project';
import { analyze, listExportedHelpers } from 'lockproof-engine';
import { expect, test } from 'vitest';

test.each([
  'export const create = (config) => Commands.extend(config);',
  'export function close(connection) { connection.release(); }',
])('a bare release of an argument is left to its callers: %s', (text) => {
  expect(analyze(parse('a.js', text)).traces).toEqual([]);
});

test.each([
  ['newId()', '(await redis.get(key)) ?? id', []],
  ['newId()', 'redis.get(key)', []],
  ['newId()', '(await redis.get(key)) === id', ['epochOf']],
  ['newId(); owner.id = id', 'redis.get(key)', ['epochOf']],
  ['String(owner)', 'redis.get(key)', ['epochOf']],
])(
  'a write of %s that returns %s is a lock helper only if callers learn who has won',
  (value, result, names) => {
    const program = parse(
      'a.js',
      `export async function epochOf(key, owner) {
      const id = ${value};
      await redis.set(key, id, 'EX', 60, 'NX');
      return ${result};
    }`,
    );
    const host = { names: { clients: [], wrappers: [], ignoreKeys: [] } };
    expect(listExportedHelpers({ path: 'a.js', program }, host).map(({ name }) => name)).toEqual(names);
  },
);
