/** Runs before each test file. Node then strips the types of a source file once, and not once in each worker. */
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';

enableCompileCache(join(import.meta.dirname, '../../node_modules/.cache/compiled'));
