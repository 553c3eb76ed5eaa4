/** Libraries that load on first use, which only `require` can do synchronously. */
import { createRequire } from 'node:module';

const require = createRequire(import.meta.filename);

export const vendor = {
  ignore: () => require('ignore') as typeof import('ignore'),
  pluginKit: () => require('@eslint/plugin-kit') as typeof import('@eslint/plugin-kit'),
  resolve: () => require('enhanced-resolve') as typeof import('enhanced-resolve'),
  scopes: () =>
    require('@typescript-eslint/scope-manager') as typeof import('@typescript-eslint/scope-manager'),
  tsconfig: () => require('get-tsconfig') as typeof import('get-tsconfig'),
  visitorKeys: () =>
    require('@typescript-eslint/visitor-keys') as typeof import('@typescript-eslint/visitor-keys'),
  oxc: loadOxc,
};

type Oxc = Pick<typeof import('oxc-parser'), 'parseSync'>;

/** Under Plug'n'Play, `require` cannot follow the imports of an ES module. This joins the two that `parseSync` consists of. */
function loadOxc(): Oxc {
  // The build bundles what `require` loads. A native module has to stay outside.
  const load = createRequire(import.meta.filename);
  const binding = load('oxc-parser/src-js/bindings.js') as Oxc;
  const { wrap } = load('oxc-parser/src-js/wrap.js') as { wrap: <Result>(result: Result) => Result };
  return { parseSync: (...given) => wrap(binding.parseSync(...given)) };
}
