/** Packs the runtime into the built extension, which installs it on request. */
import { join } from 'node:path';
import { packTarball } from './tarball.ts';

await packTarball('runtime', join(import.meta.dirname, '../../extension/dist'));
