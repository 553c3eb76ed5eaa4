/** The globals of a Redis script. */
import { bool, constant, type Value } from '../../../interpreter/values.ts';
import { callValue } from '../calls.ts';
import { LuaError } from '../errors.ts';
import {
  asNumber,
  asString,
  at,
  derived,
  isLua,
  isNil,
  NIL,
  parseNumber,
  read,
  typeName,
  write,
  type Lua,
  type Routine,
} from '../values.ts';
import { library, pure, routine } from './define.ts';
import { CJSON, CMSGPACK } from './json.ts';
import { caught, REDIS } from './redis.ts';
import { STRING } from './strings.ts';
import { TABLE, WALKS } from './tables.ts';

const BASIC: Readonly<Record<string, Routine['call']>> = {
  ...WALKS,
  tonumber: ([value = NIL, base]) => [numberOf(value, base ? asNumber(base) : 10)],
  tostring: ([value = NIL]) => [
    asString(value) ??
      (value.kind === 'constant'
        ? constant(isNil(value) ? 'nil' : String(value.value))
        : derived('tostring', [value])),
  ],
  type: ([value = NIL]) => {
    const name = typeName(value);
    return [name ? constant(name) : derived('type', [value])];
  },
  assert: (args, { script }) => {
    if (!script.decide(at(args, 0), true)) throw new LuaError(args[1] ?? constant('assertion failed!'));
    return args;
  },
  error: ([value = NIL]) => {
    throw new LuaError(value);
  },
  pcall: ([callee = NIL, ...args], site) => {
    try {
      return [constant(true), ...callValue(callee, args, site)];
    } catch (error) {
      return [constant(false), caught(error)];
    }
  },
  select: ([index = NIL, ...values]) => {
    if (index.kind === 'constant' && index.value === '#') return [constant(values.length)];
    const first = asNumber(index);
    return first === null
      ? [derived('select', [index, ...values])]
      : values.slice(first < 0 ? first : first - 1);
  },
  setmetatable: (args) => [at(args, 0)],
  getmetatable: () => [],
  rawget: ([of = NIL, key = NIL]) => [read(of, key)],
  rawset: ([of = NIL, key = NIL, value = NIL]) => {
    write(of, key, value);
    return [of];
  },
  rawequal: ([a = NIL, b = NIL]) => [bool(a.id === b.id)],
};

/** Implements `tonumber`. A symbolic value keeps its identity. */
function numberOf(value: Lua, base: number | null): Lua {
  if (isLua(value)) return NIL;
  if (value.kind !== 'constant')
    return (value.kind === 'template' ? value.parts : [value]).some(isText) ? NIL : value;
  if (typeof value.value === 'number') return value;
  if (typeof value.value !== 'string') return NIL;
  if (base === 10) return constant(parseNumber(value.value));
  const digits = value.value.trim().toLowerCase().replace(/^0x/, '');
  const number = parseInt(digits, base ?? 10);
  return constant(
    !Number.isNaN(number) && number.toString(base ?? 10) === digits.replace(/^0+(?=.)/, '') ? number : null,
  );
}

/** True for a part that no number contains. */
const isText = (part: Value): boolean =>
  part.kind === 'constant'
    ? !/^[-\d.e ]*$/i.test(String(part.value))
    : part.kind === 'fresh' && !!part.isText;

const MATHS = Math as unknown as Readonly<Record<string, (...numbers: number[]) => number>>;

const MATH = library('math', {
  ...Object.fromEntries(
    ['abs', 'ceil', 'cos', 'exp', 'floor', 'log10', 'max', 'min', 'pow', 'sin', 'sqrt', 'tan'].map((name) => [
      name,
      pure(`math.${name}`, 'n', MATHS[name] as never),
    ]),
  ),
  log: pure('math.log', 'n', Math.log),
  fmod: pure('math.fmod', 'nn', (a: number, b: number) => a % b),
  modf: pure('math.modf', 'n', (value: number) => [Math.trunc(value), value % 1]),
  huge: constant(Infinity),
  pi: constant(Math.PI),
  random: (args, { script, node }) => [derived(script.name(node), args)],
  randomseed: () => [],
});

const BIT = library('bit', {
  tobit: pure('bit.tobit', 'n', (a: number) => a | 0),
  bnot: pure('bit.bnot', 'n', (a: number) => ~a),
  band: pure('bit.band', 'n', (...all: number[]) => all.reduce((a, b) => a & b)),
  bor: pure('bit.bor', 'n', (...all: number[]) => all.reduce((a, b) => a | b)),
  bxor: pure('bit.bxor', 'n', (...all: number[]) => all.reduce((a, b) => a ^ b)),
  lshift: pure('bit.lshift', 'nn', (a: number, b: number) => a << b),
  rshift: pure('bit.rshift', 'nn', (a: number, b: number) => (a >>> b) | 0),
  arshift: pure('bit.arshift', 'nn', (a: number, b: number) => a >> b),
});

const OS = library('os', { clock: (args, { script, node }) => [derived(script.name(node), args)] });

export const GLOBALS: readonly (readonly [string, Lua])[] = [
  ...Object.entries(BASIC).map(([name, call]) => [name, routine(name, call)] as const),
  ['redis', REDIS],
  ['server', REDIS],
  ['cjson', CJSON],
  ['cmsgpack', CMSGPACK],
  ['string', STRING],
  ['table', TABLE],
  ['math', MATH],
  ['bit', BIT],
  ['os', OS],
];
