/** The loaded parser for `.java` files, for use in an ESLint config. */
import { loadJava } from './index.ts';

const parser = await loadJava();

export { parser as default };
