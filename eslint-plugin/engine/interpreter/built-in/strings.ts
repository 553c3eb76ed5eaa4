/** String and number methods. Concrete calls are evaluated; other results are identified by their inputs. */
import { callValue } from '../calls.ts';
import {
  bool,
  clientReply,
  computedBy,
  concat,
  constant,
  isClock,
  isNullish,
  MAX_STRING_LENGTH,
  unknown,
  type Value,
} from '../values.ts';
import { callHost } from './host.ts';
import type { CallSite, Method } from './index.ts';
import { splitAtSeparator, testForPart } from './substrings.ts';
import { compileRegExp } from './regexp.ts';

const PURE = new Set(
  (
    'at charAt charCodeAt codePointAt concat endsWith includes indexOf lastIndexOf localeCompare match normalize padEnd padStart ' +
    'repeat replace replaceAll search slice split startsWith substr substring toFixed toLocaleLowerCase toLocaleUpperCase ' +
    'toLowerCase toPrecision toString toUpperCase trim trimEnd trimStart valueOf toISOString toJSON getTime'
  ).split(' '),
);

/** Methods that change only the format, so a token keeps its identity. */
const IDENTITY_PRESERVING = new Set([
  'toISOString',
  'toJSON',
  'getTime',
  'toString',
  'trim',
  'trimEnd',
  'trimStart',
  'valueOf',
  'normalize',
]);

/** These apply to each part of a template by itself, so a key keeps its literal parts. */
const CHANGES_CASE = /^to(?:Locale)?(?:Lower|Upper)Case$/;

const HAVE_METHODS: ReadonlySet<Value['kind']> = new Set(['reply', 'constant', 'fresh', 'template']);

const isLong = (arg: Value): boolean => arg.kind === 'constant' && Number(arg.value) > MAX_STRING_LENGTH;

/** True for `NaN.slice()` and `[].trim()`. Libraries may add other methods to strings and arrays. */
export function lacksMethod(self: Value, name: string): boolean {
  if (self.kind === 'list') return !self.open && name in String.prototype && !(name in Array.prototype);
  return (
    self.kind === 'constant' && typeof self.value !== 'string' && !(name in (Object(self.value) as object))
  );
}

export function stringMethod(self: Value, name: string): Method | undefined {
  if (!PURE.has(name) || !HAVE_METHODS.has(self.kind) || isNullish(self)) return undefined;
  if (lacksMethod(self, name)) return undefined;
  return (of, args, callSite) => {
    const result = args.some(isLong) ? null : evaluateNatively(of, name, args, callSite);
    if (result) return result;
    // The options of `Temporal`, such as `{ smallestUnit: 'minute' }`, may cut a time short.
    if (isClock(of) && args[0]?.kind === 'object') return computedBy(`${of.id}.format()`, 'format', [of]);
    if (IDENTITY_PRESERVING.has(name)) return of;
    if (of.kind === 'template' && CHANGES_CASE.test(name))
      return concat(
        of.parts.map(
          (part) =>
            evaluateNatively(part, name, args, callSite) ?? computedBy(`${part.id}.${name}()`, name, [part]),
        ),
      );
    const { site, scope } = callSite;
    // The result of `replace` is made of what its callback returns.
    const given = args.map((arg) =>
      arg.kind === 'function'
        ? callValue(arg, null, [unknown(`match in ${of.id}`, 'computed', { from: [of] })], site, scope)
        : scope.run.refine(arg),
    );
    const found = testForPart(of, name, given, scope.run);
    if (found !== null) return bool(found);
    if (name === 'concat') return concat([of, ...given]);
    const pieces = name === 'split' ? splitAtSeparator(of, given) : null;
    if (pieces) return pieces;
    const filled = args[1]?.kind === 'function' ? null : fillPlaceholder(of, name, given);
    if (filled) return filled;
    const computed = computedBy(`${of.id}.${name}(${given.map(({ id }) => id).join()})`, name, [
      of,
      ...given,
    ]);
    const [pattern, replacer] = args;
    return of.kind === 'constant' && pattern && replacer?.kind === 'function'
      ? { ...computed, repetitions: countMatches(of, name, pattern, callSite) }
      : computed;
  };
}

/** How often `replace` or `replaceAll` calls its callback, or 1 if the pattern is not known. */
function countMatches(of: Value, name: string, pattern: Value, callSite: CallSite): number {
  const marked = evaluateNatively(of, name, [pattern, constant('\0')], callSite);
  return marked?.kind === 'constant' ? String(marked.value).split('\0').length - 1 : 1;
}

/** `'lock:{id}'.replace('{id}', id)` is the same key as a template with that hole. */
function fillPlaceholder(of: Value, name: string, [placeholder, hole]: readonly Value[]): Value | null {
  if (name !== 'replace' && name !== 'replaceAll') return null;
  if (!hole || placeholder?.kind !== 'constant' || typeof placeholder.value !== 'string') return null;
  const { value: text } = placeholder;
  const parts = of.kind === 'template' ? of.parts : [of];
  const index = parts.findIndex((part) => part.kind === 'constant' && String(part.value).includes(text));
  const holder = parts[index];
  if (text === '' || holder?.kind !== 'constant') return null;
  const [head = '', ...rest] = String(holder.value).split(text);
  const tail = (name === 'replace' ? [rest.join(text)] : rest).flatMap((piece) => [hole, constant(piece)]);
  return concat([...parts.slice(0, index), constant(head), ...tail, ...parts.slice(index + 1)]);
}

/** Evaluates a method natively; null if a value is not concrete. */
function evaluateNatively(of: Value, name: string, args: readonly Value[], callSite: CallSite): Value | null {
  if (of.kind === 'reply') {
    const result = of.variants
      .filter((variant) => typeof variant === 'string')
      .map((variant) => evaluateNatively(constant(variant), name, args, callSite));
    const known = result.flatMap((value) => (value?.kind === 'constant' ? [value.value] : []));
    return known.length > 0 && known.length === result.length ? clientReply(of.success, known) : null;
  }
  // These methods compile a string argument as a pattern.
  const [pattern] = args;
  if ((name === 'match' || name === 'search') && pattern?.kind === 'constant') {
    const regExp = compileRegExp(String(pattern.value ?? ''));
    return regExp && (callHost((subject: string) => subject[name](regExp), null, [of], callSite) ?? null);
  }
  const native = of.kind === 'constant' && (Object(of.value) as Record<string, unknown>)[name];
  return typeof native === 'function'
    ? (callHost(native as () => unknown, of, args, callSite) ?? null)
    : null;
}
