/** The pages of the events say what the types say. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';

const at = (path: string): string => fileURLToPath(new URL(`../../../runtime/${path}`, import.meta.url));
const read = (path: string): string => readFileSync(at(path), 'utf8');

/** The fields of each type of event, by the name of its channel. */
function declared(): Map<string, string[]> {
  const path = 'src/events/publish.ts';
  const events = new Map<string, string[]>();
  const source = ts.createSourceFile(path, read(path), ts.ScriptTarget.Latest, true);
  for (const statement of source.statements.filter(ts.isInterfaceDeclaration)) {
    const members = statement.members.filter(ts.isPropertySignature);
    const type = members.find(({ name }) => name.getText() === 'type')?.type?.getText();
    if (type === undefined) continue;
    const fields = members.map(({ name }) => name.getText()).filter((name) => name !== 'type');
    events.set(`lockproof:${type.replaceAll("'", '')}`, fields.sort());
  }
  return events;
}

/** The same by a page: a row for each type, which ends with its fields beside `key`. */
function documented(page: string): Map<string, string[]> {
  const rows = page.matchAll(/^\| `([a-z-]+)` +\|[^|]+\|([^|]+)\|$/gm);
  return new Map(
    Array.from(rows, ([, type = '', fields = '']) => [
      `lockproof:${type}`,
      ['key', ...(fields.match(/\w+/g) ?? [])].sort(),
    ]),
  );
}

/** Names in backquotes that OpenTelemetry gets. */
const telemetryNames = (text: string, quote: string): Set<string> =>
  new Set(
    Array.from(
      text.matchAll(new RegExp(`${quote}(lockproof\\.[\\w.]+|error\\.type)${quote}`, 'g')),
      ([, name = '']) => name,
    ),
  );

describe.each(['docs/events.md', 'docs/events.zh-CN.md'])('%s', (path) => {
  test('has each channel with exactly its fields', () => {
    expect(declared().size).toBeGreaterThan(0);
    expect(documented(read(path))).toEqual(declared());
  });

  test('has each name that OpenTelemetry gets, and no other', () => {
    const code = ['index', 'metrics', 'spans'].map((file) => read(`src/opentelemetry/${file}.ts`)).join('');
    expect(telemetryNames(read(path), '`')).toEqual(telemetryNames(code, "'"));
  });
});
