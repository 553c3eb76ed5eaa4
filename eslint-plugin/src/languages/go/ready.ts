/** The loaded parser for `.go` files, for use in an ESLint config. */
import { loadGo } from 'eslint-plugin-lockproof/languages';

const parser = await loadGo(new URL('./tree-sitter/', import.meta.url));

export { parser as default };
