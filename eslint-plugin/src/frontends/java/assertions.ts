/** Calls that stand for a `throw`: those of Spring, Guava, Commons and Hutool, and what houses write after their model. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, field } from '../syntax.js';
import { expression } from './expressions.js';
import type { JavaFile } from './file.js';

/** When they throw: for this first argument, or always. The first row that fits counts. */
const THROWS: readonly (readonly [path: RegExp, when: boolean | 'always'])[] = [
  [/\.(?:checkState|checkArgument|assertTrue|throwIf(?:Not|False|Null)|throwUnless)$/, false],
  [
    /(?:Assert|Valid|Precondition|Check)\w*\.(?:isTrue|state|(?:isN|n|checkN)ot(?:Null|Blank|Empty)|hasText)$/,
    false,
  ],
  [/(?:Assert|Valid|Precondition|Check)\w*\.isFalse$|\.(?:assertFalse|throwIf(?:True)?)$/, true],
  [
    /(?:Assert|Exception)\w*\.(?:fail|cast)$|\.throw(?!If)\w*(?:Exception|Error|Ex)$|^System\.exit$/,
    'always',
  ],
  // Awaitility asks again and again.
  [/\bawait\(.*\.until$/s, false],
];

/** Null for anything else. */
export function assertion(call: Syntax, file: JavaFile): Node | null {
  if (call.type !== 'method_invocation') return null;
  const { tree, owner } = file;
  const [on = '', name = ''] = ['object', 'name'].map((part) => field(call, part)?.text);
  const [, when] = THROWS.find(([path]) => path.test(`${on}.${name}`)) ?? [];
  if (when === undefined || (on === '' && owner?.methods.has(name))) return null;
  const thrown = tree.make(call, 'ThrowStatement', { argument: tree.name(call, `error@${call.startIndex}`) });
  if (when === 'always') return thrown;
  // An error code or a message may come before it.
  const first = argumentsOf(call).find(({ text }) => !/^(?:"[^"]*"|(?:\w+\.)*[A-Z_\d]+)$/.test(text));
  if (!first) return null;
  const given = expression(first, file);
  const test =
    given.type === 'ArrowFunctionExpression' ? tree.wait(first, tree.call(first, given, [])) : given;
  return tree.when(call, when ? test : tree.not(first, test), thrown, null);
}
