/** `cjson` and `cmsgpack`. Encoded symbolic values can be decoded again, in Lua or in JavaScript. */
import {
  constant,
  fingerprint,
  NULL,
  plainObject,
  unknown,
  type Value,
} from '../../../interpreter/values.ts';
import { raise } from '../errors.ts';
import { asNumber, at, derived, isNil, read, sequence, formatNumber, table, type Lua } from '../values.ts';
import { library } from './define.ts';

/** `cjson.null`: it counts as true. */
export const JSON_NULL = table('cjson.null', [], true);

function toJavaScript(value: Lua): Value {
  if (value.kind === 'routine') raise('Cannot serialise function: type not supported');
  if (value.kind !== 'table') return value;
  if (value === JSON_NULL) return NULL;
  const entries = [...value.entries.values()];
  if (entries.length > 0 && entries.every(([key]) => isIndex(key))) {
    const length = Math.max(...entries.map(([key]) => asNumber(key) ?? 0));
    if (length > Math.max(10, entries.length * 2)) raise('Cannot serialise table: excessively sparse array');
    const items = Array.from({ length }, (_, index) => toJavaScript(read(value, constant(index + 1))));
    return { kind: 'list', id: `list:${value.id}`, items, open: value.open };
  }
  return plainObject(
    `object:${value.id}`,
    entries.map(([key, item]) => [key.kind === 'constant' ? String(key.value) : key.id, toJavaScript(item)]),
  );
}

const isIndex = (key: Lua): boolean =>
  key.kind === 'constant' && typeof key.value === 'number' && key.value > 0 && Number.isInteger(key.value);

function fromJavaScript(value: Value): Lua {
  if (isNil(value)) return JSON_NULL;
  if (value.kind === 'list') return sequence(`table:${value.id}`, value.items.map(fromJavaScript));
  if (value.kind !== 'object') return value;
  const entries = [...value.properties].map(
    ([name, item]) => [constant(name), fromJavaScript(item)] as const,
  );
  return { ...table(`table:${value.id}`, entries), open: value.open };
}

/** Serialises as `cjson` does; null if a part is unknown. */
function written(value: Value): string | null {
  switch (value.kind) {
    case 'constant':
      return typeof value.value === 'number'
        ? formatNumber(value.value)
        : JSON.stringify(value.value).replaceAll('/', '\\/').replaceAll('\x7f', '\\u007f');
    case 'list':
      return joined(value.items.map(written), '[]');
    case 'object':
      return joined(
        [...value.properties].map(([name, item]) => {
          const text = written(item);
          return text && `${JSON.stringify(name)}:${text}`;
        }),
        '{}',
      );
    default:
      return null;
  }
}

const joined = (parts: readonly (string | null)[], [open, close]: string): string | null =>
  parts.includes(null) ? null : `${open ?? ''}${parts.join()}${close ?? ''}`;

function encode(value: Lua): Value {
  const plain = toJavaScript(value);
  const text = written(plain);
  if (text !== null) return constant(text);
  return unknown(`JSON(${fingerprint(plain, 5)})`, 'computed', { name: 'JSON.stringify', from: [plain] });
}

function decode(value: Lua): Lua {
  if (value.kind === 'constant') {
    try {
      return parsed(JSON.parse(String(value.value)), value.id);
    } catch {
      raise('Expected value but found invalid token');
    }
  }
  const isWritten = value.kind === 'unknown' && value.name === 'JSON.stringify';
  return isWritten && value.from[0] ? fromJavaScript(value.from[0]) : derived('cjson.decode', [value]);
}

function parsed(value: unknown, id: string): Lua {
  if (value === null) return JSON_NULL;
  if (Array.isArray(value))
    return sequence(
      `table:${id}`,
      value.map((item, index) => parsed(item, `${id}[${index}]`)),
    );
  if (typeof value !== 'object') return constant(value as string | number | boolean);
  return table(
    `table:${id}`,
    Object.entries(value).map(([name, item]) => [constant(name), parsed(item, `${id}.${name}`)]),
  );
}

export const CJSON = library('cjson', {
  encode: (args) => [encode(at(args, 0))],
  decode: (args) => [decode(at(args, 0))],
  null: JSON_NULL,
});

const PACKED = 'cmsgpack.pack';

export const CMSGPACK = library('cmsgpack', {
  pack: (args) => {
    const from = args.map(toJavaScript);
    const id = `${PACKED}(${from.map((item) => fingerprint(item, 5)).join()})`;
    return [unknown(id, 'computed', { name: PACKED, from })];
  },
  unpack: (args) => {
    const packed = at(args, 0);
    return packed.kind === 'unknown' && packed.name === PACKED
      ? packed.from.map(fromJavaScript)
      : [derived('cmsgpack.unpack', args)];
  },
});
