/** Clients put the failed command in their errors, which would put the token in logs. */

/** How @upstash/redis ends a message. */
const COMMAND_IN_MESSAGE = /, command was: .*/;

/**
 * Removes the command's arguments, and returns the same error, because the application may test its class and its members.
 *
 * @param keepsName the application gets this error in place of its own command's, and may read the `command` that ioredis attaches
 */
export function redactCommand(error: unknown, keepsName = false): unknown {
  if (typeof error !== 'object' || error === null) return error;
  const { command } = error as { command?: { name?: unknown; args?: unknown } | null };
  if (!keepsName) Reflect.deleteProperty(error, 'command');
  else if (command?.args) Reflect.set(error, 'command', { name: command.name, args: [] });
  for (const member of ['stack', 'message']) {
    const text: unknown = Reflect.get(error, member);
    if (typeof text === 'string' && COMMAND_IN_MESSAGE.test(text))
      Reflect.set(error, member, text.replace(COMMAND_IN_MESSAGE, ''));
  }
  return error;
}
