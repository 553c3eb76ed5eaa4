/** The commands of a lock, as they stand in a Go file. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../../types.js';
import type { Neighbours } from '../../files.js';
import { callAt } from '../../repairs/places.js';
import { argumentsOf, field } from '../../syntax.js';
import { methodOf } from '../commands.js';
import { type GoFile } from '../file.js';
import type { Packages } from '../module.js';
import { CLIENTS, type Client } from './clients.js';

export interface Sent {
  readonly call: Syntax;
  /** In lower case. */
  readonly name: string;
  readonly client: Syntax;
  readonly context: string | null;
  readonly args: readonly Syntax[];
}

export function sentBy(
  { call: site }: { readonly call: Pick<Node, 'range'> },
  root: Syntax,
  file: GoFile,
): Sent | null {
  const call = callAt(root, site);
  const method = call && methodOf(call, file);
  if (!call || !method) return null;
  const [first] = argumentsOf(call);
  const [word, ...rest] = method.args;
  const isRaw = method.name === 'Do' && word?.type === 'interpreted_string_literal';
  return {
    call,
    client: method.on,
    context: first && first.id !== word?.id ? first.text : null,
    name: (isRaw ? word.text.slice(1, -1) : method.name).toLowerCase(),
    args: isRaw ? rest : method.args,
  };
}

export interface Known {
  readonly client: Client;
  /** The name of its package where it is imported. */
  readonly redis: string;
  readonly path: string;
  /** How the client is written, where a function of the house stands before it; null where the call names it. */
  readonly through: string | null;
}

const IMPORT = /^(?:import[ \t]+|[ \t]+)(?:(\w+)[ \t]+)?"([^"\s]+)"/gm;

/** How a file imports a client; null where it does not. */
function importOf(client: Client, text: string): Known | null {
  const [, redis = 'redis', path] =
    [...text.matchAll(IMPORT)].find(([, , one = '']) => client.module.test(one)) ?? [];
  return path === undefined ? null : { client, redis, path, through: null };
}

/** The client that a file imports. */
export const clientIn = ({ text }: Syntax): Known | null =>
  CLIENTS.flatMap((client) => importOf(client, text) ?? [])[0] ?? null;

const typesOf = ({ client, redis }: Known): string => `\\*?${redis}\\.(?:${client.types})\\b`;

/** The client that sends a command; null for what may be a wrapper that a house has written around one. */
export function clientOf(
  { client: on }: Sent,
  root: Syntax,
  { typeOf, packages }: GoFile,
  others: Neighbours,
): Known | null {
  const name = (on.type === 'selector_expression' ? field(on, 'field') : on)?.text ?? '';
  const isOwn = typeOf.has(name) && on.text.split('.').length < 3;
  const elsewhere = [others, ...[...packages.values()].map(({ texts }) => texts)];
  const texts = [root.text, ...(isOwn ? [] : elsewhere.flatMap((all) => [...all.values()]))];
  // `client := cache.GetClient()`
  const [, maker] = new RegExp(`\\b${name}\\b[^\\n=]*:=\\s*(?:\\w+\\.)*(\\w+)\\(`).exec(root.text) ?? [];
  for (const client of CLIENTS)
    for (const text of texts) {
      const known = importOf(client, text);
      if (!known) continue;
      const types = typesOf(known);
      const signs = [
        `\\b${name}\\s+${types}`,
        `\\b${name}\\s*:?=\\s*${known.redis}\\.New\\w*Client\\(`,
        ...(maker === undefined ? [] : [`^func[^\\n]*\\b${maker}\\(.*\\)\\s*\\(?${types}`]),
      ];
      if (signs.some((sign) => new RegExp(sign, 'm').test(text))) return known;
    }
  return clientBehind(on.text, packages);
}

/** `redis.SetNX(key, value, ttl)`, where that package of the module also shows its client. */
function clientBehind(name: string, packages: Packages): Known | null {
  for (const text of packages.get(name)?.texts.values() ?? [])
    for (const client of CLIENTS) {
      const known = importOf(client, text);
      if (!known) continue;
      const shown = new RegExp(`^(?:var ([A-Z]\\w*)|func ([A-Z]\\w*)\\(\\)) ${typesOf(known)}`, 'm');
      const [, variable, getter] = shown.exec(text) ?? [];
      const through = variable ?? (getter && `${getter}()`);
      if (through) return { ...known, through: `${name}.${through}` };
    }
  return null;
}
