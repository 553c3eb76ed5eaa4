/** The table of clients on the page is that of the contract test. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clientKinds } from '../../support/clients.ts';
import { servers, startTopology } from '../../support/topologies.ts';

const libraries = [...new Set(clientKinds.map(({ library }) => library))];
const topologies = Object.keys(startTopology);
const isTested = (library: string, topology: string): boolean =>
  clientKinds.some((kind) => kind.library === library && kind.topology === topology);

test.each(['clients.md', 'clients.zh-CN.md'])('%s', (file) => {
  const page = readFileSync(join(import.meta.dirname, '../../../runtime/docs', file), 'utf8');
  const [, table = ''] = /<!-- clients:start -->([^]*)<!-- clients:end -->/.exec(page) ?? [];
  const [, , ...rows] = table.trim().split('\n');
  expect(
    rows.map((row) =>
      row
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim()),
    ),
  ).toEqual(
    libraries.map((library) => [
      library,
      ...topologies.map((topology) => (isTested(library, topology) ? '✓' : '–')),
    ]),
  );
  for (const server of Object.keys(servers)) expect(page).toContain(server);
});
