/** Validates the configuration against the few JSON Schema keywords that it uses, with messages in both languages. */
import type { Text } from '../support/text.ts';
import { isObject } from './json.ts';

export interface Schema {
  readonly $schema?: string;
  readonly description?: string;
  readonly type?: 'array' | 'boolean' | 'integer' | 'object' | 'string';
  readonly enum?: readonly unknown[];
  /** The alternatives must differ in type. */
  readonly anyOf?: readonly [Schema, Schema];
  readonly items?: Schema | Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: false;
  readonly required?: readonly string[];
  readonly minimum?: number;
  readonly minLength?: 1;
}

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  if (Number.isInteger(value)) return 'integer';
  return value === null ? 'null' : typeof value;
}

/** Yields each violation. @param at the path of `value`, such as `rules.require-expiry` */
export function* validate(value: unknown, schema: Schema, at = ''): Generator<Text> {
  const { anyOf, type, items, minimum } = schema;
  const name = `"${at}"`;
  const allowed = schema.enum?.map((each) => JSON.stringify(each)).join(', ') ?? '';
  if (anyOf) yield* validate(value, anyOf.find((each) => each.type === typeOf(value)) ?? anyOf[0], at);
  else if (schema.enum?.includes(value) === false)
    yield { en: `${name} must be one of ${allowed}`, zh: `${name} 只能是 ${allowed} 之一` };
  else if (type && type !== typeOf(value))
    yield { en: `${name} must be of type ${type}`, zh: `${name} 的类型必须是 ${type}` };
  else if (minimum !== undefined && Number(value) < minimum)
    yield { en: `${name} must be at least ${minimum}`, zh: `${name} 不能小于 ${minimum}` };
  else if (schema.minLength && value === '')
    yield { en: `${name} must not be empty`, zh: `${name} 不能为空` };
  else if (Array.isArray(value))
    for (const [index, item] of value.entries())
      yield* validate(item, (Array.isArray(items) ? items[index] : items) ?? {}, `${at}[${index}]`);
  else if (isObject(value)) yield* validateProperties(value, schema, at && `${at}.`);
}

function* validateProperties(
  value: object,
  { properties = {}, required = [] }: Schema,
  prefix: string,
): Generator<Text> {
  for (const key of required)
    if (!(key in value)) yield { en: `"${prefix}${key}" is missing`, zh: `缺少 "${prefix}${key}"` };
  for (const [key, item] of Object.entries(value)) {
    const schema = Object.hasOwn(properties, key) ? properties[key] : undefined;
    if (schema) yield* validate(item, schema, prefix + key);
    else yield { en: `"${prefix}${key}" is not a known setting`, zh: `未知的配置项 "${prefix}${key}"` };
  }
}
