/** Lowers assertion helpers (Spring, Guava, Commons, Hutool and look-alikes) to `throw`. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, field, fieldText, type Syntax } from '../syntax.ts';
import { lowerExpression } from './expressions.ts';
import { declaredType, initializerOf, type JavaFile } from './file.ts';

/** The condition value on which each helper throws. The first matching row applies. */
const THROWS: readonly (readonly [path: RegExp, when: boolean | 'always'])[] = [
  [/\.(?:checkState|checkArgument|assertTrue|throwIf(?:Not|False|Null)|throwUnless)$/, false],
  [
    /(?:Assert|Valid|Precondition|Check)\w*\.(?:isTrue|state|(?:isN|n|checkN)ot(?:Blank|Empty)|hasText)$/,
    false,
  ],
  [/(?:Assert|Valid|Precondition|Check)\w*\.isFalse$|\.(?:assertFalse|throwIf(?:True)?)$/, true],
  [/(?:Assert|Exception)\w*\.(?:fail|cast)$|\.throw(?!If)\w*(?:Exception|Error|Ex)$/, 'always'],
  // Awaitility polls until the condition holds.
  [/\bawait\(.*\.until$/s, false],
];

/** Each throws for null, and otherwise returns its argument or nothing. */
const NULL_ASSERTION =
  /\.(?:requireNonNull|(?:check|verify|assert)NotNull)$|(?:Assert|Valid|Precondition|Check)\w*\.(?:isN|n)otNull$|^Optional\.of$/;

const throwAt = (call: Syntax, { tree }: JavaFile): Node =>
  tree.throws(call, tree.name(call, `error@${tree.idOf(call)}`));

const throwIfNull = (call: Syntax, value: Node, file: JavaFile): Node =>
  file.tree.when(call, file.tree.compareNull(call, value, '=='), throwAt(call, file));

const methodOf = (call: Syntax | null): string =>
  call?.type === 'method_invocation' ? fieldText(call, 'name') : '';

/** Spring refuses with `false`, which passes a null assertion, although its model replies null. */
export const isBoolean = (value: Syntax, file: JavaFile): boolean =>
  /^[bB]oolean$/.test(declaredType(value, file)) ||
  /^set(?:IfAbsent|NX)$/.test(methodOf(initializerOf(value) ?? value));

/** `String reply = requireNonNull(jedis.set(…))`. Null for other operands, where a branch would only cost paths. */
export function lowerAssertedReply(call: Syntax, path: string, file: JavaFile): Node | null {
  const [value] = argumentsOf(call);
  if (!value || methodOf(value) !== 'set' || !NULL_ASSERTION.test(path.includes('.') ? path : `.${path}`))
    return null;
  return file.tree.withTemporary(call, lowerExpression(value, file), (reply) => [
    throwIfNull(call, reply(), file),
    file.tree.returns(call, reply()),
  ]);
}

/** Null if the call is not an assertion. */
export function lowerAssertion(call: Syntax, file: JavaFile): Node | null {
  if (call.type !== 'method_invocation') return null;
  const { tree, owner } = file;
  const [on = '', name = ''] = ['object', 'name'].map((part) => field(call, part)?.text);
  const [, when] = THROWS.find(([path]) => path.test(`${on}.${name}`)) ?? [];
  const isNullTest = NULL_ASSERTION.test(`${on}.${name}`);
  if ((when === undefined && !isNullTest) || (on === '' && owner?.methods.has(name))) return null;
  const thrown = throwAt(call, file);
  if (when === 'always') return thrown;
  // An error code or a message may precede the condition.
  const first = argumentsOf(call).find(({ text }) => !/^(?:"[^"]*"|(?:\w+\.)*[A-Z_\d]+)$/.test(text));
  if (!first) return null;
  const given = lowerExpression(first, file);
  if (isNullTest) return isBoolean(first, file) ? tree.run(call, given) : throwIfNull(call, given, file);
  const test = given.type === 'ArrowFunctionExpression' ? tree.invoke(first, given, []) : given;
  return tree.when(call, when ? test : tree.not(first, test), thrown);
}
