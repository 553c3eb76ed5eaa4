/** The second part of `npm run setup`: the npm packages that `npm test` needs from outside the workspace. */
import { unpacked } from '../npm-package.mjs';
import { installTools } from '../tools/find-tool.ts';
import { SARIF_PACKAGE } from './sarif-schema.ts';

console.error(
  '[setup] getting the tools that pack the extension, and the SARIF schema, unless they are there',
);
await Promise.all([installTools(), unpacked(SARIF_PACKAGE)]);
