/** The folder of the running code. CommonJS, because `import.meta` does not exist in the language server's bundle. */

// @ts-expect-error -- the one way to export from CommonJS; `erasableSyntaxOnly` has no exception for .cts files.
export = { path: __dirname };
