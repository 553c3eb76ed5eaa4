/**
 * Computes a token for several requests, to see whether it keeps the randomness of its parts. `Math.floor(Math.random()) * 1e15` is
 * made from a random number, and is always 0.
 */
import { ON_CONSTANTS } from '../interpreter/operators.ts';
import { hashOf, type Fresh, type Primitive, type Unknown, type Value } from '../interpreter/values.ts';
import { lastName, receiverName } from '../syntax.ts';

/** The result of code that was not read. It is taken to differ whenever one of its inputs does. */
class Opaque {
  readonly text: string;

  constructor(name: string, inputs: readonly Sample[] = []) {
    this.text = `${name}(${inputs.map(textOf).join()})`;
  }
}

type Sample = Primitive | readonly Primitive[] | Opaque;

const textOf = (sample: Sample): string => (sample instanceof Opaque ? sample.text : String(sample));

/** With this many, two of the tokens are almost surely equal if there are only a few dozen possible ones. */
const REQUESTS = 24;
const MAX_DEPTH = 12;

/**
 * - `distinct`: each request had its own
 * - `constant`: all had the same, and every step was computed
 * - `colliding`: some had the same
 */
export function compareTokens(token: Value): 'colliding' | 'constant' | 'distinct' {
  const samples = Array.from({ length: REQUESTS }, (_, request) => sample(token, String(request), MAX_DEPTH));
  const { size } = new Set(samples.map(textOf));
  if (size === REQUESTS) return 'distinct';
  return size === 1 && !(samples[0] instanceof Opaque) ? 'constant' : 'colliding';
}

function sample(value: Value, request: string, depth: number): Sample {
  const sampleAll = (parts: Iterable<Value>): Sample[] =>
    [...parts].map((part) => sample(part, request, depth - 1));
  if (depth === 0) return new Opaque(`part of ${request}`);
  switch (value.kind) {
    case 'constant':
      return value.value;
    case 'fresh':
      return generate(value, `${value.id} ${value.created === 'once' ? 0 : request}`);
    case 'template': {
      const parts = sampleAll(value.parts);
      return parts.some((part) => part instanceof Opaque)
        ? new Opaque('', parts)
        : parts.map(textOf).join('');
    }
    case 'list':
      return new Opaque('', sampleAll(value.items));
    case 'object':
      return new Opaque('', sampleAll(value.properties.values()));
    case 'unknown':
      if (value.repetitions !== undefined) {
        const rounds = Array.from({ length: value.repetitions }, (_, round) => `${request}.${round}`);
        return new Opaque(
          '',
          rounds.flatMap((round) => value.from.map((part) => sample(part, round, depth - 1))),
        );
      }
      return apply(value, sampleAll(value.from));
    default:
      return new Opaque(`part of ${request}`);
  }
}

/** Each `x` is a random digit. Version 7 starts with the time, which is nearly the same for competing requests. */
const UUID_FORMATS = new Map([
  ['randomUUID', 'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'],
  ['randomUUIDv7', '01a0000x-0000-7xxx-8xxx-xxxxxxxxxxxx'],
]);

/** Only `Math.random()`, `randomUUID()` and `randomUUIDv7()` have a format that is known. */
function generate({ source, site, outcomes }: Fresh, seed: string): Sample {
  if (source === 'random' && site?.type === 'CallExpression' && receiverName(site) === 'Math')
    return fractionFor(seed);
  if (outcomes !== undefined && Number.isFinite(outcomes))
    return new Opaque(String(Math.floor(fractionFor(seed) * outcomes)));
  const format = site && UUID_FORMATS.get(lastName(site));
  if (!format) return new Opaque(seed);
  return format.replaceAll('x', (_, at: number) =>
    Math.floor(fractionFor(`${at} ${seed}`) * 16).toString(16),
  );
}

/** A number from 0 to 1 that looks random, and is the same on every machine. */
const fractionFor = (seed: string): number =>
  (hashOf(`${seed} high`) + hashOf(`${seed} low`) / 2 ** 32) / 2 ** 32;

function apply({ origin, name, id }: Unknown, inputs: readonly Sample[]): Sample {
  const [first, ...rest] = inputs;
  const isKnown = inputs.length > 0 && !inputs.some((input) => input instanceof Opaque);
  if (isKnown && origin === 'member' && (name === 'length' || /^\d+$/.test(name)))
    return Reflect.get(Array.isArray(first) ? first : Object(textOf(first)), name) as Primitive;
  const operation = isKnown && origin === 'computed' ? findOperation(name) : undefined;
  try {
    if (operation) return operation(first, ...rest);
  } catch {
    // The program would throw too, as on a negative length.
  }
  return new Opaque(inputs.length > 0 ? name : id, inputs);
}

type Operation = (...inputs: readonly Sample[]) => Sample;

function findOperation(name: string): Operation | undefined {
  const operator = Object.hasOwn(ON_CONSTANTS, name) ? ON_CONSTANTS[name] : undefined;
  if (operator) return (left, right) => operator(left as never, right as never);
  if (name === 'String' || name === 'Number') return globalThis[name];
  if (name.startsWith('Math.')) return Reflect.get(Math, name.slice('Math.'.length)) as Operation | undefined;
  if (name === 'toFixed') return (number, digits) => Number(number).toFixed(Number(digits ?? 0));
  // The run drops the radix of `toString(36)`, so a number stands for its text.
  return /^(?:at|charAt|slice|split|substr(?:ing)?)$/.test(name)
    ? (text, ...args) => Reflect.apply(Reflect.get(String.prototype, name) as Operation, textOf(text), args)
    : undefined;
}
