/** Libraries that are loaded on first use, which only CommonJS can do synchronously. The build writes `../vendor/`. */
const vendor = {
  ignore: () => require('../vendor/ignore.cjs') as typeof import('ignore'),
  resolve: () => require('../vendor/enhanced-resolve.cjs') as typeof import('enhanced-resolve'),
  scopes: () => require('../vendor/scope-manager.cjs') as typeof import('@typescript-eslint/scope-manager'),
  tsconfig: () => require('../vendor/get-tsconfig.cjs') as typeof import('get-tsconfig'),
  visitorKeys: () =>
    require('../vendor/visitor-keys.cjs') as typeof import('@typescript-eslint/visitor-keys'),
  oxc: loadOxc,
};

type Oxc = Pick<typeof import('oxc-parser'), 'parseSync'>;

/** Under Plug'n'Play, `require` cannot follow the imports of an ES module. This joins the two that `parseSync` consists of. */
function loadOxc(): Oxc {
  // A native module: `createRequire` keeps it out of bundles, which bring a portable parser.
  const load = (require('node:module') as typeof import('node:module')).createRequire(__filename);
  const binding = load('oxc-parser/src-js/bindings.js') as Oxc;
  const { wrap } = load('oxc-parser/src-js/wrap.js') as { wrap: <Result>(result: Result) => Result };
  return { parseSync: (...given) => wrap(binding.parseSync(...given)) };
}

// @ts-expect-error -- the one way to export from CommonJS; `erasableSyntaxOnly` has no exception for .cts files.
export = vendor;
