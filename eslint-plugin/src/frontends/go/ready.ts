/** The parser for `.go` files, ready to be named in a config. Whoever imports it has such files; nobody else loads any of it. */
import { loadGo } from 'eslint-plugin-lockproof/languages';

const parser = await loadGo(new URL('./tree-sitter/', import.meta.url));

export { parser as default };
