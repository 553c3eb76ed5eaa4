/** The loaded parser for `.go` files, for use in an ESLint config. */
import { loadGo } from './index.ts';

const parser = await loadGo();

export { parser as default };
