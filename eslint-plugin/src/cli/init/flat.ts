/** Adds the rules to an `eslint.config` file. */
import type { Edit } from '../../api/index.ts';
import type { Node } from '../../support/types.ts';
import { append, exported } from './syntax.ts';

const entryOf = (name: string): string => `lockproof.configs.${name}`;

/** A configuration for a project that has none. */
export const newConfig = (plugin: string, preset: string): string =>
  `import lockproof from '${plugin}';\n\nexport default [${entryOf('typescript')}, ${entryOf(preset)}];\n`;

/** @returns null if the exported list is not written in this file */
export function addToFlat(
  text: string,
  body: readonly Node[],
  plugin: string,
  ...names: string[]
): Edit[] | null {
  const config = exported(body);
  const added = config && addTo(config, text, names.map(entryOf).join(', '));
  return added && (text.includes(plugin) ? added : [addImport(text, body, plugin), ...added]);
}

function addTo(config: Node, text: string, entry: string): Edit[] | null {
  const { type, range } = config;
  if (type === 'ArrayExpression') return [append(text, range, config.elements, entry)];
  if (type === 'ObjectExpression') return [{ range, text: `[${text.slice(...range)}, ${entry}]` }];
  if (type !== 'CallExpression') return null;
  // Covers `defineConfig([…])`, `tseslint.config(…)`, and presets that take configurations after their options.
  const [first, second] = config.arguments;
  return first?.type === 'ArrayExpression' && !second
    ? addTo(first, text, entry)
    : [append(text, range, config.arguments, entry)];
}

/** Inserts the import after the existing ones, with their quotes and semicolons. */
function addImport(text: string, body: readonly Node[], plugin: string): Edit {
  const imports = body.filter(({ type }) => type === 'ImportDeclaration');
  const last = imports.at(-1);
  const isModule = last !== undefined || body.some(({ type }) => type === 'ExportDefaultDeclaration');
  const quote = /(['"])[^'"\n]*\1/.exec(text)?.[1] ?? "'";
  const end = text.includes(';') ? ';' : '';
  const name = `${quote}${plugin}${quote}`;
  const line = isModule ? `import lockproof from ${name}${end}` : `const lockproof = require(${name})${end}`;
  if (last) return { range: [last.range[1], last.range[1]], text: `\n${line}` };
  const first = body.find(
    (statement) => statement.type !== 'ExpressionStatement' || statement.directive === undefined,
  );
  const at = first?.range[0] ?? 0;
  return { range: [at, at], text: `${line}\n` };
}
