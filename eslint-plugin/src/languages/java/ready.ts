/** The loaded parser for `.java` files, for use in an ESLint config. */
import { loadJava } from 'eslint-plugin-lockproof/languages';

const parser = await loadJava(new URL('./tree-sitter/', import.meta.url));

export { parser as default };
