/** `Error` and its built-in subclasses. */
import { propertyOf } from '../members.js';
import type { Scope } from '../scope.js';
import { concat, constant, plainObject, unknown, type Instance, type Value } from '../values.js';

/** The superclass of each error class. */
const PARENTS: Readonly<Record<string, string | null>> = {
  Error: null,
  AggregateError: 'Error',
  EvalError: 'Error',
  RangeError: 'Error',
  ReferenceError: 'Error',
  SyntaxError: 'Error',
  TypeError: 'Error',
  URIError: 'Error',
};

export const isError = (name: string): boolean => Object.hasOwn(PARENTS, name);

/** `TypeError.prototype` and so on; each run has its own, as programs may change it. */
export function errorPrototype(name: string, scope: Scope): Instance | undefined {
  if (!isError(name)) return undefined;
  const { expandos } = scope.run;
  const constructor = unknown(name, 'global', { name, path: [name] });
  const id = `${constructor.id}.prototype`;
  const known = expandos.get(id);
  if (known?.kind === 'object') return known;
  const parent = PARENTS[name];
  const object = plainObject(
    id,
    [
      ['constructor', constructor],
      ['name', constant(name)],
      ['message', constant('')],
      [
        'toString',
        { kind: 'native', id: 'Error.toString', call: (_args, _site, self) => errorToString(self, scope) },
      ],
    ],
    parent ? errorPrototype(parent, scope) : null,
  );
  expandos.set(id, object);
  return object;
}

/** `Error: message` */
function errorToString(error: Value, scope: Scope): Value {
  const message = propertyOf(error, 'message', scope);
  const name = propertyOf(error, 'name', scope);
  return message.id === '""' ? name : concat([name, constant(': '), message]);
}

export function makeError(
  name: string,
  [message, options]: readonly Value[],
  id: string,
  scope: Scope,
): Instance {
  const object = plainObject(`error:${id}`, [], errorPrototype(name, scope));
  if (message && !(message.kind === 'constant' && message.value === undefined))
    object.properties.set('message', concat([constant(''), message]));
  if (options?.kind === 'object' && options.properties.has('cause'))
    object.properties.set('cause', propertyOf(options, 'cause', scope));
  return object;
}

/** Creates a TypeError as the JavaScript engine would. */
export const typeError = (message: string, scope: Scope): Instance =>
  makeError('TypeError', [constant(message)], `${scope.activation.callPath}:${message}`, scope);
