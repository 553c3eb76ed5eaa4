/** `Error` and its built-in subclasses. */
import { propertyOf } from '../members.ts';
import type { Scope } from '../scope.ts';
import {
  concat,
  constant,
  isUndefined,
  nativeFunction,
  plainObject,
  unknown,
  type Instance,
  type Value,
} from '../values.ts';

export const isError = (name: string): boolean =>
  /^(?:Aggregate|Eval|Range|Reference|Syntax|Type|URI)?Error$/.test(name);

/** `TypeError.prototype` and so on; each run has its own, as programs may change it. */
export function errorPrototype(name: string, scope: Scope): Instance | undefined {
  if (!isError(name)) return undefined;
  const { expandos } = scope.run;
  const constructor = unknown(name, 'global', { name, path: [name] });
  const id = `${constructor.id}.prototype`;
  const known = expandos.get(id);
  if (known?.kind === 'object') return known;
  const object = plainObject(
    id,
    [
      ['constructor', constructor],
      ['name', constant(name)],
      ['message', constant('')],
      ['toString', nativeFunction('Error.toString', (_args, _site, self) => errorToString(self, scope))],
    ],
    name === 'Error' ? null : errorPrototype('Error', scope),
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
  if (message && !isUndefined(message)) object.properties.set('message', concat([constant(''), message]));
  if (options?.kind === 'object' && options.properties.has('cause'))
    object.properties.set('cause', propertyOf(options, 'cause', scope));
  return object;
}

/** Creates a TypeError as the JavaScript engine would. */
export const typeError = (message: string, scope: Scope): Instance =>
  makeError('TypeError', [constant(message)], `${scope.activation.callPath}:${message}`, scope);
