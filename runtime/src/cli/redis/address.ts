/** Parses the address of a Redis server. */
import { tryOrNull } from '../shared.ts';

export interface Address {
  /** Normalised for client libraries. */
  readonly url: string;
  readonly host: string;
  readonly port: number;
  /** The path of a Unix socket, in place of host and port. */
  readonly socket: string | null;
  readonly tls: boolean;
  readonly user: string;
  readonly password: string;
  /** Null if the address names no database. */
  readonly db: number | null;
  /** For display: without user and password. */
  readonly shown: string;
}

const SCHEMES = /^(?:redis|rediss|unix):$/;

/**
 * Reads `redis://user:password@host:port/db`, `rediss://…` for TLS, `unix:///path`, or just `host:port`.
 *
 * @returns null when it is none of these
 */
export function readAddress(text: string): Address | null {
  const whole = text.includes('://') ? text : `redis://${text}`;
  if (!URL.canParse(whole)) return null;
  const url = new URL(whole.replace(/^valkey/, 'redis'));
  const { protocol, hostname, pathname } = url;
  // An unescaped `#` or `?` in a password would turn the user name into the host.
  if (!SCHEMES.test(protocol) || `${url.search}${url.hash}`.includes('@')) return null;
  const socket = protocol === 'unix:' ? decodeLeniently(pathname) : null;
  const db = (socket === null && pathname.slice(1)) || url.searchParams.get('db');
  if (db !== null && !/^\d+$/.test(db)) return null;
  const [user, password] = [decodeLeniently(url.username), decodeLeniently(url.password)];
  url.username = encodeURIComponent(user);
  url.password = encodeURIComponent(password);
  const host = hostname.replace(/^\[|\]$/g, '') || '127.0.0.1';
  const port = Number(url.port || 6379);
  return {
    url: url.href,
    host,
    port,
    socket,
    tls: protocol === 'rediss:',
    user,
    password,
    db: db === null ? null : Number(db),
    shown:
      socket ??
      `${new URL(whole).protocol}//${hostname || host}:${port}${Number(db) ? `/${Number(db)}` : ''}`,
  };
}

/** A `%` that starts no valid escape stands for itself. */
const decodeLeniently = (text: string): string =>
  text.replace(/(?:%[\da-f]{2})+/gi, (escapes) => tryOrNull(() => decodeURIComponent(escapes)) ?? escapes);

/** The address of another node, with the same credentials, database and TLS setting. */
export function withEndpoint(address: Address, host: string, port: number): Address {
  const shown = `${address.tls ? 'rediss' : 'redis'}://${host.includes(':') ? `[${host}]` : host}:${port}`;
  const url = new URL(address.socket === null ? address.url : shown);
  url.host = new URL(shown).host;
  return { ...address, url: url.href, host, port, socket: null, shown };
}

/** The address that `watch` and `doctor` use when none is given. */
export const getDefaultUrl = (): string => process.env.REDIS_URL ?? 'redis://127.0.0.1:6379';
