/** Adds the rules to an `.eslintrc`, in JSON or CommonJS. */
import type { Edit } from '../../api/index.ts';
import { append, nameOf, type Node } from './syntax.ts';

export const propertyOf = (object: Node, name: string): Node | undefined =>
  (object.properties as Node[]).find(({ key }) => nameOf(key) === name)?.value as Node | undefined;

/** @returns null when its `extends` is neither a string nor an array */
export function addToEslintrc(text: string, config: Node, isJson: boolean, preset: string): Edit[] | null {
  const name = `plugin:lockproof/legacy-${preset}`;
  const added = isJson ? `"${name}"` : `'${name}'`;
  const value = propertyOf(config, 'extends');
  if (value?.type === 'ArrayExpression') {
    return [append(text, value.range, value.elements as Node[], added)];
  }
  if (value) {
    const [start, end] = value.range;
    return value.type === 'Literal'
      ? [{ range: value.range, text: `[${text.slice(start, end)}, ${added}]` }]
      : null;
  }
  const [first] = config.properties as Node[];
  const at = config.range[0] + 1;
  const space = first ? text.slice(at, first.range[0]) : ' ';
  const key = isJson ? '"extends"' : 'extends';
  return [{ range: [at, at], text: `${space}${key}: [${added}]${first ? ',' : ' '}` }];
}
