/** Lowers assertion helpers (Spring, Guava, Commons, Hutool and look-alikes) to `throw`. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.js';
import { argumentsOf, field } from '../syntax.js';
import { lowerExpression } from './expressions.js';
import type { JavaFile } from './file.js';

/** The condition value on which each helper throws. The first matching row applies. */
const THROWS: readonly (readonly [path: RegExp, when: boolean | 'always'])[] = [
  [/\.(?:checkState|checkArgument|assertTrue|throwIf(?:Not|False|Null)|throwUnless)$/, false],
  [
    /(?:Assert|Valid|Precondition|Check)\w*\.(?:isTrue|state|(?:isN|n|checkN)ot(?:Null|Blank|Empty)|hasText)$/,
    false,
  ],
  [/(?:Assert|Valid|Precondition|Check)\w*\.isFalse$|\.(?:assertFalse|throwIf(?:True)?)$/, true],
  [/(?:Assert|Exception)\w*\.(?:fail|cast)$|\.throw(?!If)\w*(?:Exception|Error|Ex)$/, 'always'],
  // Awaitility polls until the condition holds.
  [/\bawait\(.*\.until$/s, false],
];

/** Null if the call is not an assertion. */
export function lowerAssertion(call: Syntax, file: JavaFile): Node | null {
  if (call.type !== 'method_invocation') return null;
  const { tree, owner } = file;
  const [on = '', name = ''] = ['object', 'name'].map((part) => field(call, part)?.text);
  const [, when] = THROWS.find(([path]) => path.test(`${on}.${name}`)) ?? [];
  if (when === undefined || (on === '' && owner?.methods.has(name))) return null;
  const thrown = tree.make(call, 'ThrowStatement', { argument: tree.name(call, `error@${tree.idOf(call)}`) });
  if (when === 'always') return thrown;
  // An error code or a message may precede the condition.
  const first = argumentsOf(call).find(({ text }) => !/^(?:"[^"]*"|(?:\w+\.)*[A-Z_\d]+)$/.test(text));
  if (!first) return null;
  const given = lowerExpression(first, file);
  const test =
    given.type === 'ArrowFunctionExpression' ? tree.wait(first, tree.call(first, given, [])) : given;
  return tree.when(call, when ? test : tree.not(first, test), thrown, null);
}
