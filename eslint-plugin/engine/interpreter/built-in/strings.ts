/** Methods of texts and numbers. Known ones are worked out; what is made of unknown ones is named by what it was made from. */
import {
  boundedId,
  clientReply,
  concat,
  constant,
  isNullish,
  MAX_STRING_LENGTH,
  unknown,
  type Value,
} from '../values.js';
import { callHost } from './host.js';
import type { CallSite, Method } from './index.js';
import { compileRegExp } from './regexp.js';

/** Their answer depends on the text and the arguments alone. */
const PURE = new Set(
  (
    'at charAt charCodeAt codePointAt concat endsWith includes indexOf lastIndexOf localeCompare match normalize padEnd padStart ' +
    'repeat replace replaceAll search slice split startsWith substr substring toFixed toLocaleLowerCase toLocaleUpperCase ' +
    'toLowerCase toPrecision toString toUpperCase trim trimEnd trimStart valueOf toISOString toJSON getTime'
  ).split(' '),
);

/** They change how a text looks and not whose it is. */
const SAME = new Set([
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

const HAVE_METHODS: ReadonlySet<Value['kind']> = new Set(['reply', 'constant', 'fresh', 'template']);

const isLong = (arg: Value): boolean => arg.kind === 'constant' && Number(arg.value) > MAX_STRING_LENGTH;

export function stringMethod(self: Value, name: string): Method | undefined {
  if (!PURE.has(name) || !HAVE_METHODS.has(self.kind) || isNullish(self)) return undefined;
  // A number has no `trim`.
  if (self.kind === 'constant' && typeof self.value === 'number' && !(name in Number.prototype))
    return undefined;
  return (of, args, callSite) => {
    const made = args.some(isLong) ? null : workOut(of, name, args, callSite);
    if (made) return made;
    if (SAME.has(name)) return of;
    const given = args.map((arg) => callSite.scope.run.refine(arg));
    if (name === 'concat') return concat([of, ...given]);
    return unknown(boundedId(`${of.id}.${name}(${given.map(({ id }) => id).join()})`), 'computed', {
      name,
      from: [of, ...given],
    });
  };
}

/** The real method does the work: the program can't have changed it. */
function workOut(of: Value, name: string, args: readonly Value[], callSite: CallSite): Value | null {
  if (of.kind === 'reply') {
    const made = of.variants
      .filter((spelling) => typeof spelling === 'string')
      .map((spelling) => workOut(constant(spelling), name, args, callSite));
    const known = made.flatMap((value) => (value?.kind === 'constant' ? [value.value] : []));
    return known.length > 0 && known.length === made.length ? clientReply(of.success, known) : null;
  }
  // These methods compile a string argument as a pattern.
  const [pattern] = args;
  if ((name === 'match' || name === 'search') && pattern?.kind === 'constant') {
    const regExp = compileRegExp(String(pattern.value ?? ''));
    return regExp && (callHost((subject: string) => subject[name](regExp), null, [of], callSite) ?? null);
  }
  const real = of.kind === 'constant' && (Object(of.value) as Record<string, unknown>)[name];
  return typeof real === 'function' ? (callHost(real as () => unknown, of, args, callSite) ?? null) : null;
}
