/** Errors that the server answers. */
import { raise, type Thrown } from '../../interpreter/flow.js';
import { constant, plainObject, unknown, type Value } from '../../interpreter/values.js';

/** What clients reject with when nobody answers. */
export const UNREACHABLE = unknown('unreachable', 'member', { name: 'Error' });

/** Throws what clients throw for it. */
export const raiseReplyError = (message: Value): never =>
  raise(
    plainObject(`error:${message.id}`, [
      ['name', constant('ReplyError')],
      ['message', message],
    ]),
  );

export const messageOf = ({ value }: Thrown): Value =>
  (value.kind === 'object' ? value.properties.get('message') : null) ?? value;
