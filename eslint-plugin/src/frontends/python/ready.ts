/** The parser for `.py` files, ready to be named in a config. Whoever imports it has such files; nobody else loads any of it. */
import { loadPython } from 'eslint-plugin-lockproof/languages';

const parser = await loadPython(new URL('./tree-sitter/', import.meta.url));

export { parser as default };
