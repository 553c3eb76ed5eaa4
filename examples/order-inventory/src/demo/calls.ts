/** Formats the commands that the service sent to Redis. */
import { hashToken } from 'lockproof/events';
import type { Exchange } from './recorded-redis.js';
import type { SourceLine } from './service-line.js';

export interface Call {
  readonly who: string;
  /** The command with its arguments: scripts and hashes shortened, tokens hashed. */
  readonly text: string;
  readonly reply: unknown;
  readonly from: SourceLine | null;
  readonly sentAt: number;
}

type ShowValue = (value: string) => string | null;

/** After NOSCRIPT a script is resent as text, and keeps the source line of its first attempt. */
export function callsOf(exchanges: readonly Exchange[], showValue: ShowValue): Call[] {
  const refused = new Map<string, SourceLine | null>();
  return exchanges.flatMap(({ who, reply, sentAt, ...exchange }) => {
    const from = exchange.from ?? refused.get(who) ?? null;
    refused.delete(who);
    if (reply instanceof Error) {
      refused.set(who, from);
      return [];
    }
    return [{ who, text: textOf(exchange, showValue), reply, from, sentAt }];
  });
}

function textOf({ command, args }: Pick<Exchange, 'command' | 'args'>, showValue: ShowValue): string {
  if (command === 'SET') return [command, args[0], showValue(args[1] ?? ''), ...args.slice(2)].join(' ');
  if (command !== 'EVALSHA' && command !== 'EVAL') return [command, ...args].join(' ');
  // The runtime's scripts: the key and its companions, then the token.
  const [script = '', keys = '', key = '', ...given] = args;
  const companions = Number(keys) - 1;
  const [token = '', ...rest] = given.slice(companions);
  const shown = command === 'EVALSHA' ? `${script.slice(0, 7)}…` : '<script>';
  return [command, shown, keys, companions > 0 ? `${key} …` : key, maskToken(token), ...rest].join(' ');
}

/** Hashes a token for display. */
export const maskToken = (token: string): string => `#${hashToken(token)}`;
