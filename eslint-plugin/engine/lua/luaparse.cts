/**
 * Loads luaparse on first use. This file is CommonJS because an ESM import would cost every user about 14 ms, while Node
 * scans the package for export names.
 */
type Luaparse = typeof import('luaparse');

declare const require: (name: string) => unknown;

const load = (): Luaparse => require('luaparse') as Luaparse;

// @ts-expect-error -- the one way to export from CommonJS; `erasableSyntaxOnly` has no exception for .cts files.
export = { load };
