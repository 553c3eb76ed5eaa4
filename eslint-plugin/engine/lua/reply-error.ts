/** Redis error replies, raised by scripts and by the server model. */
import { raise } from '../interpreter/flow.ts';
import { constant, plainObject, type Value } from '../interpreter/values.ts';

/** Throws the error that clients raise for an error reply. */
export const raiseReplyError = (message: Value): never =>
  raise(
    plainObject(`error:${message.id}`, [
      ['name', constant('ReplyError')],
      ['message', message],
    ]),
  );
