/** Methods of Java's standard library and of a few that everybody uses, in the words of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { containerCall } from './containers.js';
import { expression } from './expressions.js';
import { type JavaFile } from './file.js';
import { isDuration, milliseconds, unitIn } from './times.js';
import { argumentsOf, field } from '../syntax.js';

/** They bring what they are given, as another type. */
const CONVERTS =
  /^(?:(?:String|Long|Integer|Boolean|Double)\.(?:valueOf|parse\w+|toString)|Objects\.(?:requireNonNull|toString)|Optional\.of(?:Nullable)?|(?:Boolean\.)?TRUE\.equals|Boolean(?:s|Utils?)\.(?:isTrue|toBoolean)|UUID\.fromString|SafeEncoder\.encode|.+\.(?:de)?serialize|Collections\.unmodifiable\w+)$/;

/** The same, of what they are called on. */
const CONVERTS_ITSELF =
  /^(?:toString|getBytes|trim|strip|intern|(?:boolean|int|long|double)Value|toMillis|toLowerCase|toUpperCase)$/;

const DENIES = /^(?:(?:Boolean\.)?FALSE\.equals|Boolean(?:s|Utils?)\.(?:isFalse|isNotTrue|negate))$/;
const IS_SAME =
  /^(?:Objects|ObjectUtils?|StringUtils?|StrUtil|ObjectUtil)\.(?:equals|equal|nullSafeEquals|equalsIgnoreCase)$/;
const IS_THERE = /^(?:\w*Utils?\.)?(?:isNot(?:Blank|Empty)|hasText|hasLength)$|^StrUtil\.isNot\w+$/;
const IS_MISSING = /^(?:\w*Utils?\.|Strings\.)?is(?:Blank|Empty|NullOrEmpty)$/;
const ASKS_FOR_NULL = /^(?:\w*Utils?\.|Objects\.)?(?:is|non|isNot)Null$/;
const LISTS =
  /^(?:Collections\.(?:singleton(?:List)?|emptyList)|Arrays\.asList|(?:Immutable)?(?:List|Set)\.(?:of|copyOf)|Lists\.newArrayList|ListUtil\.\w+|CollUtil\.newArrayList)$/;

/** The calls of JavaScript that bring the same kind of value. */
const ALIKE: readonly (readonly [RegExp, of: string, name: string])[] = [
  [
    /^(?:System\.(?:currentTimeMillis|nanoTime)|(?:Instant|LocalDate|LocalDateTime|LocalTime|ZonedDateTime|DateTime)\.now|DateUtil\.\w+)$/,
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
const SLEEPS = /^(?:Thread\.sleep|ThreadUtil\.\w*[sS]leep|TimeUnit\.\w+\.sleep|LockSupport\.park\w*)$/;
/** With places in braces: `MessageFormat.format("lock:{0}", id)`. */
const FILLS = /^(?:MessageFormat|StrUtil)\.format$/;

/** Types with a single method, which a lambda is. */
const FUNCTION =
  /^(?:\w*Supplier|Runnable|Callable|\w*Function|\w*Consumer|\w*Predicate|\w*Callback|\w*Operator)$/;

/** Classes and methods that only reckon. A lock can run out while any other call is under way. */
const RECKONS =
  /^(?:log(?:ger)?|LOG(?:GER)?|System\.out|System\.err|System|Math|Objects|Arrays|Collections|List|Map|Set|\w*Utils?|StrUtil|JSON|Duration|TimeUnit\.\w+|Thread\.currentThread\(\))\.\w+$|\.(?:get[A-Z]\w*|is[A-Z]\w*|length|size|equals|hashCode|close|substring|split|replace|startsWith|endsWith|contains|append|put|add|printStackTrace|interrupt|compareTo)$/;

/** Does nothing happen elsewhere meanwhile? */
export const takesNoTime = (path: string): boolean => RECKONS.test(path);

/** Null for a method that says nothing by its name. */
export function knownCall(at: Syntax, file: JavaFile): Node | null {
  const { tree, typeOf } = file;
  const on = field(at, 'object');
  const name = field(at, 'name')?.text ?? '';
  const path = on ? `${on.text}.${name}` : name;
  const args = argumentsOf(at);
  const [first, second] = args;
  const all = (): Node[] => args.map((arg) => expression(arg, file));
  if (THREAD.test(path)) return tree.member(at, tree.name(at, 'process'), 'threadId');
  // `random.nextBytes(token)`
  if (first && name === 'nextBytes') {
    const right = tree.call(at, tree.member(at, tree.name(at, 'crypto'), 'randomUUID'), []);
    return tree.make(at, 'AssignmentExpression', { operator: '=', left: expression(first, file), right });
  }
  const alike = ALIKE.find(([pattern]) => pattern.test(path));
  if (alike) return tree.call(at, tree.member(at, tree.name(at, alike[1]), alike[2]), []);
  if (LISTS.test(path)) return tree.list(at, all());
  if (SLEEPS.test(path)) return tree.wait(at, tree.call(at, tree.name(at, 'sleep'), all()));
  if (first) {
    const factor = /^(?:Duration|TimeUnit\.\w+)$/.test(on?.text ?? '') ? unitOf(path) : null;
    if (factor !== null) return milliseconds(first, factor, file);
    if (CONVERTS.test(path)) return expression(first, file);
    if (DENIES.test(path)) return tree.not(at, expression(first, file));
    if (ASKS_FOR_NULL.test(path))
      return tree.binary(
        at,
        expression(first, file),
        name === 'isNull' ? '==' : '!=',
        tree.literal(at, null),
      );
    if (IS_THERE.test(path)) return tree.not(at, tree.not(at, expression(first, file)));
    if (IS_MISSING.test(path)) return tree.not(at, expression(first, file));
    if (path === 'String.format') return tree.format(at, '%', all());
    if (FILLS.test(path)) return tree.format(at, '{}', all());
    if (path === 'String.join') return joined(at, first, args.slice(1), file);
  }
  if (first && second && IS_SAME.test(path)) return same(at, first, second, file);
  if (!on) return null;
  if (first && /^equals(?:IgnoreCase)?$/.test(name)) return same(at, on, first, file);
  if (name === 'formatted') return tree.format(at, '%', [expression(on, file), ...all()]);
  if (typeOf.get(on.text) === 'ThreadLocal') return ofThread(at, on, name, first, file);
  // A script is its text here.
  if (name === 'setResultType') return tree.literal(at, null);
  if (CONVERTS_ITSELF.test(name)) return expression(on, file);
  if (/^(?:getSeconds|toSeconds)$/.test(name) && isDuration(on, file))
    return tree.binary(at, expression(on, file), '/', tree.literal(at, 1_000));
  return FUNCTION.test(typeOf.get(on.text) ?? '')
    ? tree.wait(at, tree.call(at, expression(on, file), all()))
    : containerCall(at, on, name, file);
}

/** Each request has a thread, and finds there what it put there. */
function ofThread(at: Syntax, on: Syntax, method: string, value: Syntax | undefined, file: JavaFile): Node {
  const { tree } = file;
  const place = tree.name(on, `owner in ${on.text}`);
  const right = value ? expression(value, file) : tree.literal(at, null);
  return method === 'get'
    ? place
    : tree.make(at, 'AssignmentExpression', { operator: '=', left: place, right });
}

/** `Duration.ofSeconds(8)`, `TimeUnit.SECONDS.toMillis(8)` */
const unitOf = (path: string): number | null =>
  unitIn(/^TimeUnit\.\w+(?=\.toMillis$)|^Duration\.of\w+$/.exec(path)?.[0].replace('Duration.', '') ?? '');

/** What Redis answers as a number may be compared as a text. */
function same(at: Syntax, left: Syntax, right: Syntax, file: JavaFile): Node {
  const truth = [left, right].find(({ text }) => /^(?:true|false|Boolean\.(?:TRUE|FALSE))$/.test(text));
  if (truth) {
    const value = expression(truth === left ? right : left, file);
    return /true$/i.test(truth.text) ? value : file.tree.not(at, value);
  }
  const isNumber = [left, right].some(({ text }) => /^"?\d+L?"?$/.test(text));
  return file.tree.binary(at, expression(left, file), isNumber ? '==' : '===', expression(right, file));
}

/** `String.join(":", "lock", id)`, `String.join(":", parts)` */
function joined(at: Syntax, by: Syntax, args: readonly Syntax[], file: JavaFile): Node {
  const { tree } = file;
  const [first, ...others] = args;
  const isList = first && others.length === 0 && first.type !== 'string_literal';
  const parts = isList
    ? expression(first, file)
    : tree.list(
        at,
        args.map((arg) => expression(arg, file)),
      );
  return tree.call(at, tree.member(at, parts, 'join'), [expression(by, file)]);
}
