/** Models the lock wrappers that the settings declare, when their code is unavailable. */
import { fulfilled } from '../interpreter/promises.ts';
import type { ExternalCall } from '../interpreter/run.ts';
import { clientReply, constant, fresh, NULL, unknown, type Value } from '../interpreter/values.ts';
import { calleePath } from './platform.ts';
import { beginCommand } from './redis/begin.ts';
import { executeCommand } from './redis/commands.ts';
import type { Server } from './redis/server.ts';

export interface Wrapper {
  readonly kind: 'acquire' | 'release' | 'renew';
  /** `tryLock`, or `cache.tryLock` for that receiver alone. */
  readonly name: string;
  /** The position of the key among the arguments, from 0. */
  readonly key: number;
  /** The position of the token that an acquire stores, or that a release or renewal compares. */
  readonly token: number;
}

/** Returns undefined if no wrapper has the callee's name. */
export function callWrapper(
  server: Server,
  wrappers: readonly Wrapper[],
  call: ExternalCall,
): Value | undefined {
  const { scope, site, callee, args, name } = call;
  const wrapper = wrappers.find((one) => one.name.split('.').at(-1) === name);
  const key = wrapper && args[wrapper.key];
  if (!wrapper || !key) return undefined;
  const path = `.${calleePath(callee, name)}`;
  if (wrapper.name !== name && !path.endsWith(`.${wrapper.name}`)) return undefined;
  const token = args[wrapper.token];
  const [sent, ...rest] = commandOf(wrapper, token, scope.activation.idAt(site));
  const command = beginCommand(server, null, { ...call, name: sent, args: [key, ...rest] });
  const reply = executeCommand(sent === 'eval' ? 'set' : sent, command.args, {
    server,
    command,
    range: null,
  });
  const worked = reply !== NULL && reply.id !== '0';
  command.reply = clientReply(worked, worked ? [true, 'OK'] : [false, null]);
  return fulfilled(scope.activation.idAt(site), command.reply);
}

/** The equivalent command's name, and its arguments after the key. */
function commandOf(
  { kind }: Wrapper,
  token: Value | undefined,
  siteId: string,
): readonly [string, ...Value[]] {
  const ttl = [constant('PX'), unknown(`ttl:${siteId}`, 'result')];
  if (kind === 'acquire')
    return ['set', token ?? fresh('unique', siteId, 'perRequest'), constant('NX'), ...ttl];
  if (kind === 'release') return token ? ['delifeq', token] : ['del'];
  return token ? ['eval', token, constant('IFEQ'), token, ...ttl] : ['expire', ...ttl.slice(1)];
}
