/** Adds the rules to an `.eslintrc`, in JSON or CommonJS. */
import type { Edit } from '../../api/index.ts';
import { propertyValue } from '../../semantic/syntax/ast.ts';
import type { Node } from '../../support/types.ts';
import { append } from './syntax.ts';

/** @returns null if the configuration is no object literal, or its `extends` is neither a string nor an array */
export function addToEslintrc(text: string, config: Node, isJson: boolean, preset: string): Edit[] | null {
  if (config.type !== 'ObjectExpression') return null;
  const name = `plugin:lockproof/legacy-${preset}`;
  const added = isJson ? `"${name}"` : `'${name}'`;
  const value = propertyValue(config, 'extends');
  if (value?.type === 'ArrayExpression') return [append(text, value.range, value.elements, added)];
  if (value) {
    const [start, end] = value.range;
    return value.type === 'Literal'
      ? [{ range: value.range, text: `[${text.slice(start, end)}, ${added}]` }]
      : null;
  }
  const [first] = config.properties;
  const at = config.range[0] + 1;
  const space = first ? text.slice(at, first.range[0]) : ' ';
  const key = isJson ? '"extends"' : 'extends';
  return [{ range: [at, at], text: `${space}${key}: [${added}]${first ? ',' : ' '}` }];
}
