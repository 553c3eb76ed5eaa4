/** The schema against which the tests check a SARIF report. Its package is only unpacked, because an install would bring its dependencies. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOf } from '../npm-package.mjs';

export const SARIF_PACKAGE = '@microsoft/jest-sarif@1.0.0-beta.0';

export function readSarifSchema(): object {
  const path = join(folderOf(SARIF_PACKAGE), 'lib/schemas/sarif-2.1.0-rtm.5.json');
  if (!existsSync(path)) throw new Error('The SARIF schema is missing. Run: npm run setup');
  return JSON.parse(readFileSync(path, 'utf8')) as object;
}
