/** How programs find the package: Node, and TypeScript, also by the old way that many projects still have. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';

describe.each(['node', 'node16', 'bundler'])('moduleResolution %s', (moduleResolution) => {
  const { options } = ts.convertCompilerOptionsFromJson({ moduleResolution, module: 'node16' }, '');

  test.each([
    'lockproof',
    'lockproof/events',
    'lockproof/testing',
    'lockproof/sql',
    'lockproof/opentelemetry',
  ])('%s', (name) => {
    const from = join(import.meta.dirname, 'any.ts');
    const { resolvedModule } = ts.resolveModuleName(name, from, options, ts.sys);
    expect(resolvedModule?.extension).toBe('.d.ts');
  });
});

test('the declarations compile with the library of ES2021, and without skipLibCheck', () => {
  const { options } = ts.convertCompilerOptionsFromJson(
    { strict: true, noEmit: true, target: 'es2021', module: 'node16', lib: ['es2021'], types: ['node'] },
    '',
  );
  const files = ['.', 'events', 'testing', 'sql', 'opentelemetry'].map((entry) =>
    join(import.meta.dirname, '../../runtime/dist/cjs', entry, 'index.d.ts'),
  );
  const program = ts.createProgram(files, options);
  const own = program.getSourceFiles().filter(({ fileName }) => fileName.includes('/runtime/dist/'));
  expect(own.length).toBeGreaterThan(files.length);
  const errors = own.flatMap((file) => program.getSemanticDiagnostics(file));
  expect(errors.map(({ messageText }) => messageText)).toEqual([]);
});

test('a process that imports it and requires it has one copy: an error is an instance of either class', async () => {
  const script = `
    import { createRequire } from 'node:module';
    import * as imported from 'lockproof';
    console.log(createRequire(import.meta.url)('lockproof').LockBusyError === imported.LockBusyError);
  `;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);
  expect(stdout.trim()).toBe('true');
});
