/** Libraries that are loaded on first use, which only CommonJS can do synchronously. The build writes `../vendor/`. */
const vendor = {
  ignore: () => require('../vendor/ignore.cjs') as typeof import('ignore'),
  resolve: () => require('../vendor/enhanced-resolve.cjs') as typeof import('enhanced-resolve'),
  scopes: () => require('../vendor/scope-manager.cjs') as typeof import('@typescript-eslint/scope-manager'),
  tsconfig: () => require('../vendor/get-tsconfig.cjs') as typeof import('get-tsconfig'),
  visitorKeys: () =>
    require('../vendor/visitor-keys.cjs') as typeof import('@typescript-eslint/visitor-keys'),
  // A native module: `createRequire` keeps it out of bundles, which bring a portable parser.
  oxc: () =>
    (require('node:module') as typeof import('node:module')).createRequire(__filename)(
      'oxc-parser',
    ) as typeof import('oxc-parser'),
};

// @ts-expect-error -- the one way to export from CommonJS; `erasableSyntaxOnly` has no exception for .cts files.
export = vendor;
