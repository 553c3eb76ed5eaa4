/** Models of Java's standard library and of common utilities. */
import type { Node } from '../../support/types.ts';
import { isBoolean, lowerAssertedReply } from './assertions.ts';
import { lowerContainerCall } from './containers.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { type JavaFile } from './file.ts';
import { isDuration, toMilliseconds, unitIn } from './durations.ts';
import { argumentsOf, closest, field, fieldText, type Syntax } from '../syntax.ts';

/** Conversions, lowered to their argument. */
const CONVERSION =
  /^(?:(?:String|Long|Integer|Boolean|Double)\.(?:valueOf|parse\w+|toString)|Objects\.(?:requireNonNull|toString)|Optional\.of(?:Nullable)?|(?:Boolean\.)?TRUE\.equals|Boolean(?:s|Utils?)\.(?:isTrue|toBoolean)|UUID\.fromString|SafeEncoder\.encode|.+\.(?:de)?serialize|Collections\.unmodifiable\w+)$/;

/** Conversions, lowered to their receiver. */
const RECEIVER_CONVERSION =
  /^(?:toString|getBytes|trim|strip|intern|(?:boolean|int|long|double)Value|toMillis|toLowerCase|toUpperCase)$/;

const NEGATION = /^(?:(?:Boolean\.)?FALSE\.equals|Boolean(?:s|Utils?)\.(?:isFalse|isNotTrue|negate))$/;
const EQUALITY =
  /^(?:Objects|ObjectUtils?|StringUtils?|StrUtil|ObjectUtil)\.(?:equals|equal|nullSafeEquals|equalsIgnoreCase)$/;
const NON_EMPTY_TEST = /^(?:\w*Utils?\.)?(?:isNot(?:Blank|Empty)|hasText|hasLength)$|^StrUtil\.isNot\w+$/;
const EMPTY_TEST = /^(?:\w*Utils?\.|Strings\.)?is(?:Blank|Empty|NullOrEmpty)$/;
const NULL_TEST = /^(?:\w*Utils?\.|Objects\.)?(?:is|non|isNot)Null$/;
const LISTS =
  /^(?:Collections\.(?:singleton(?:List)?|emptyList)|Arrays\.asList|(?:Immutable)?(?:List|Set)\.(?:of|copyOf)|Lists\.newArrayList|ListUtil\.\w+|CollUtil\.newArrayList)$/;

/** JavaScript calls that return the same kind of value. */
const JS_EQUIVALENTS: readonly (readonly [RegExp, of: string, name: string])[] = [
  [
    /^(?:System\.(?:currentTimeMillis|nanoTime)|(?:Instant|LocalDateTime|LocalTime|ZonedDateTime|DateTime)\.now|DateUtil\.(?:now|date|current\w*))$/,
    'Date',
    'now',
  ],
  [/^(?:\w*[rR]andom\.next\w+|RandomUtil\.randomInt|ThreadLocalRandom\.current\(\)\.\w+)$/, 'Math', 'random'],
  [
    /^UUID\.(?!fromString)\w+$|^IdUtil\.\w*UUID$|^RandomStringUtils\.\w+$|^IdUtil\.\w+$/,
    'crypto',
    'randomUUID',
  ],
];

const THREAD = /^Thread\.currentThread\(\)\.(?:getId|threadId|getName)$/;
const SLEEPS = /^(?:(?:Thread\.)?sleep|ThreadUtil\.\w*[sS]leep|TimeUnit\.\w+\.sleep|LockSupport\.park\w*)$/;
/** Formatters with brace placeholders: `MessageFormat.format("lock:{0}", id)`. */
const BRACE_FORMAT = /^(?:MessageFormat|StrUtil)\.format$/;

/** Functional interfaces. */
const FUNCTION =
  /^(?:\w*Supplier|Runnable|Callable|\w*Function|\w*Consumer|\w*Predicate|\w*Callback|\w*Operator)$/;

/** Methods that do no I/O. A lease can expire during any other call. */
export const PURE_CALL =
  /^(?:log(?:ger)?|LOG(?:GER)?|System\.out|System\.err|System|Math|Objects|Arrays|Collections|List|Map|Set|\w*Utils?|StrUtil|JSON|Duration|TimeUnit\.\w+|Thread\.currentThread\(\))\.\w+$|\.(?:get[A-Z]\w*|is[A-Z]\w*|length|size|equals|hashCode|close|substring|split|replace|startsWith|endsWith|contains|append|put|add|printStackTrace|interrupt|compareTo)$/;

/** Null if the method has no model. */
export function lowerKnownCall(at: Syntax, file: JavaFile): Node | null {
  const { tree, typeOf } = file;
  const on = field(at, 'object');
  const name = fieldText(at, 'name');
  const path = on ? `${on.text}.${name}` : name;
  const args = argumentsOf(at);
  const [first, second] = args;
  const all = (): Node[] => lowerAll(args, file);
  if (THREAD.test(path)) return tree.member(at, tree.name(at, 'process'), 'threadId');
  // `random.nextBytes(token)`
  if (first && name === 'nextBytes') {
    const right = tree.callGlobal(at, 'crypto', 'randomUUID');
    return tree.assign(at, lowerExpression(first, file), right);
  }
  const alike = JS_EQUIVALENTS.find(([pattern]) => pattern.test(path));
  if (alike) return tree.callGlobal(at, alike[1], alike[2]);
  if (LISTS.test(path)) return tree.list(at, all());
  if (SLEEPS.test(path)) {
    const unit = name === 'parkNanos' ? 'NANOS' : (second?.text ?? on?.text ?? '');
    return tree.sleep(at, first ? [toMilliseconds(first, unitIn(unit) ?? 1, file)] : []);
  }
  if (path === 'System.exit') return tree.callGlobal(at, 'process', 'exit');
  if (first) {
    const factor = /^(?:Duration|TimeUnit\.\w+)$/.test(on?.text ?? '') ? unitOf(path) : null;
    if (factor !== null) return toMilliseconds(first, factor, file);
    const asserted = lowerAssertedReply(at, path, file);
    if (asserted) return asserted;
    if (CONVERSION.test(path)) return lowerExpression(first, file);
    if (NEGATION.test(path)) return tree.not(at, lowerExpression(first, file));
    if (NULL_TEST.test(path))
      return tree.compareNull(at, lowerExpression(first, file), name === 'isNull' ? '==' : '!=');
    if (NON_EMPTY_TEST.test(path)) return tree.not(at, tree.not(at, lowerExpression(first, file)));
    if (EMPTY_TEST.test(path)) return tree.not(at, lowerExpression(first, file));
    if (path === 'String.format') return tree.format(at, '%', all());
    if (BRACE_FORMAT.test(path)) return tree.format(at, '{}', all());
    if (path === 'String.join') return lowerJoin(at, first, args.slice(1), file);
  }
  if (first && second && EQUALITY.test(path)) return lowerEquality(at, first, second, file);
  if (!on) return null;
  if (first && /^equals(?:IgnoreCase)?$/.test(name)) return lowerEquality(at, on, first, file);
  if (name === 'formatted') return tree.format(at, '%', [lowerExpression(on, file), ...all()]);
  if (typeOf.get(on.text) === 'ThreadLocal') return lowerThreadLocal(at, on, name, file);
  // A script object is lowered to its source.
  if (name === 'setResultType') return tree.literal(at, null);
  if (RECEIVER_CONVERSION.test(name)) return lowerExpression(on, file);
  if (/^(?:getSeconds|toSeconds)$/.test(name) && isDuration(on, file))
    return tree.binary(at, lowerExpression(on, file), '/', tree.literal(at, 1_000));
  return isFunctional(on, file)
    ? tree.invoke(at, lowerExpression(on, file), all())
    : lowerContainerCall(at, on, name, file);
}

/** A type named like a functional interface is not one if several of its methods are called. */
function isFunctional(receiver: Syntax, { typeOf }: JavaFile): boolean {
  if (!FUNCTION.test(typeOf.get(receiver.text) ?? '')) return false;
  const calls = closest(receiver, ['method_declaration'])?.descendantsOfType('method_invocation') ?? [];
  const own = calls.filter((call) => field(call, 'object')?.text === receiver.text);
  return new Set(own.map((call) => field(call, 'name')?.text)).size <= 1;
}

/** A `ThreadLocal` is modelled as a per-request variable. */
function lowerThreadLocal(at: Syntax, on: Syntax, method: string, file: JavaFile): Node {
  const { tree } = file;
  const [value] = argumentsOf(at);
  const place = tree.name(on, `owner in ${on.text}`);
  const right = value ? lowerExpression(value, file) : tree.literal(at, null);
  return method === 'get' ? place : tree.assign(at, place, right);
}

/** `Duration.ofSeconds(8)`, `TimeUnit.SECONDS.toMillis(8)` */
const unitOf = (path: string): number | null =>
  unitIn(/^TimeUnit\.\w+(?=\.toMillis$)|^Duration\.of\w+$/.exec(path)?.[0].replace('Duration.', '') ?? '');

/** The operand of `String.valueOf(reply)` or `reply.toString()`. The model of a reply prints as neither `true` nor `null`. */
function findPrinted(call: Syntax): Syntax | null | undefined {
  if (call.text.startsWith('String.valueOf(')) return argumentsOf(call)[0];
  return field(call, 'name')?.text === 'toString' ? field(call, 'object') : null;
}

/** Numbers compare loosely, because an integer reply may be compared with a string. */
function lowerEquality(at: Syntax, left: Syntax, right: Syntax, file: JavaFile): Node {
  const printed = [left, right].map(findPrinted).find((operand) => operand);
  const constant = [left, right].find(
    ({ text }) =>
      /^(?:true|false|Boolean\.(?:TRUE|FALSE))$/.test(text) ||
      (printed && (isBoolean(printed, file) ? /^"(?:true|false)"$/ : /^"null"$/).test(text)),
  );
  if (constant) {
    const value = lowerExpression(constant === left ? right : left, file);
    return /true/i.test(constant.text) ? value : file.tree.not(at, value);
  }
  // Conversions of case are dropped, so a literal is written as Redis spells its status reply.
  const ignoresCase = /equalsIgnoreCase\(|\.toLowerCase\(/.test(at.text);
  const lowerOperand = (side: Syntax): Node =>
    ignoresCase && /^"ok"$/i.test(side.text) ? file.tree.literal(side, 'OK') : lowerExpression(side, file);
  const isNumber = [left, right].some(({ text }) => /^"?\d+L?"?$/.test(text));
  return file.tree.binary(at, lowerOperand(left), isNumber ? '==' : '===', lowerOperand(right));
}

/** `String.join(":", "lock", id)`, `String.join(":", parts)` */
function lowerJoin(at: Syntax, by: Syntax, args: readonly Syntax[], file: JavaFile): Node {
  const { tree } = file;
  const [first, ...others] = args;
  const isList = first && others.length === 0 && first.type !== 'string_literal';
  const parts = isList ? lowerExpression(first, file) : tree.list(at, lowerAll(args, file));
  return tree.callMethod(at, parts, 'join', [lowerExpression(by, file)]);
}
