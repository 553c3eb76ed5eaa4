/** The loaded parser for `.py` files, for use in an ESLint config. */
import { loadPython } from 'eslint-plugin-lockproof/languages';

const parser = await loadPython(new URL('./tree-sitter/', import.meta.url));

export { parser as default };
