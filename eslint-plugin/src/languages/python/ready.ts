/** The loaded parser for `.py` files, for use in an ESLint config. */
import { loadPython } from './index.ts';

const parser = await loadPython();

export { parser as default };
