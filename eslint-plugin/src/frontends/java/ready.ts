/** The parser for `.java` files, ready to be named in a config. Whoever imports it has such files; nobody else loads any of it. */
import { loadJava } from 'eslint-plugin-lockproof/languages';

const parser = await loadJava(new URL('./tree-sitter/', import.meta.url));

export { parser as default };
