/**
 * Keeps the locks of an ioredis client on the primary that its Sentinels name.
 *
 * After a planned failover, the old primary accepts writes for about 10 s, and ioredis stays with it while new processes go to the new
 * one. So a reply counts only if a Sentinel, asked afterwards, still names the server that gave it. Otherwise the client reconnects, as
 * it would with `failoverDetector`, and the command is sent again.
 */
import type { Socket } from 'node:net';
import { systemClock } from '../clock.ts';
import { getOrCreate } from '../get-or-create.ts';
import { COMMAND_TIMEOUT_MS, withTimeout } from '../timeout.ts';
import type { ClientAdapter } from './adapter.ts';
import { redactCommand } from './redact.ts';

interface Address {
  host: string;
  port: number;
}

interface SentinelConnection {
  stream?: Socket;
  sentinel(subcommand: string, name: string): Promise<unknown>;
  on(event: 'connect' | 'error', listener: () => void): unknown;
  disconnect(): void;
}

/** The library's connector, which knows the Sentinels that it has discovered, their credentials, and `natMap`. */
interface Connector {
  sentinelIterator: { sentinels: readonly object[] };
  connectToSentinel(address: object): SentinelConnection;
  sentinelNatResolve(address: Address): Address;
}

export interface SentinelClient {
  options?: { sentinels?: unknown[] | null; name?: string; failoverDetector?: boolean };
  /** ioredis-mock has none. */
  connector?: Partial<Connector>;
  stream?: Socket;
  disconnect(reconnect: boolean): void;
}

const REMEDY = 'create the client with { failoverDetector: true }';
/** How long a silent Sentinel delays the question to the next one. */
const NEXT_SENTINEL_MS = 1_000;

/** Returns what the adapter of a client needs for its Sentinels, if anything. */
export function followSentinels(client: SentinelClient): Pick<ClientAdapter, 'onPrimary' | 'leaseRefusal'> {
  const { options, connector } = client;
  if (!options?.sentinels || options.failoverDetector || !connector) return {};
  if (!connector.connectToSentinel || !connector.sentinelNatResolve || !connector.sentinelIterator?.sentinels)
    return { leaseRefusal: `this client may stay on the old primary after a failover: ${REMEDY}` };
  const witnesses = new WeakMap<Socket, Witness>();
  /** The primary for which the client has last reconnected. If that did not help, it is not disturbed again. */
  let sought = '';

  const isOnPrimary = async (): Promise<boolean> => {
    const { stream } = client;
    if (!stream?.writable) return false;
    // Node keeps the name that a socket was given, for Sentinels that announce host names.
    const { remoteAddress, remotePort, _host } = stream as Socket & { _host?: string | null };
    const witness = getOrCreate(witnesses, stream, () => new Witness(connector as Connector, stream));
    const { host, port } = await witness.findPrimary(options.name ?? '');
    const isPrimary = port === remotePort && (host === remoteAddress || host === _host);
    const primary = `${host}:${port}`;
    if (!isPrimary && sought !== primary && client.stream === stream) client.disconnect(true);
    sought = isPrimary ? '' : primary;
    return isPrimary;
  };

  return {
    async onPrimary(send) {
      for (let tries = 0; tries < 2; tries += 1) {
        const reply = await send();
        if (await isOnPrimary()) return reply;
      }
      throw new Error(
        `the client is not connected to the primary that its Sentinel names (if that lasts, ${REMEDY})`,
      );
    },
  };
}

/** Asks the Sentinels, on a connection that ends with the client's own and does not keep the process alive. */
class Witness {
  readonly #connector: Connector;
  readonly #stream: Socket;
  #current: { address: object; connection: SentinelConnection } | null = null;
  #question: Promise<Address> | null = null;

  constructor(connector: Connector, stream: Socket) {
    this.#connector = connector;
    this.#stream = stream;
    stream.once('close', () => {
      // A pending question closes the connection itself, so that its callers get their answer.
      if (!this.#question) this.#close();
    });
  }

  /** Commands that are answered together share a question. */
  findPrimary(name: string): Promise<Address> {
    return (this.#question ??= this.#askInTurn(name).finally(() => {
      this.#question = null;
      if (this.#stream.destroyed) this.#close();
    }));
  }

  /** Keeps to the Sentinel that has answered last. After that come the others in the client's order, and a new connection to it. */
  async #askInTurn(name: string): Promise<Address> {
    const last = this.#current?.address;
    const others = this.#connector.sentinelIterator.sentinels.filter((address) => address !== last);
    const addresses = last ? [last, ...others, last] : others;
    let failure: unknown;
    for (const [index, address] of addresses.entries()) {
      try {
        const { connection } = (this.#current ??= { address, connection: this.#connect(address) });
        const command = connection.sentinel('get-master-addr-by-name', name);
        const timeoutMs = index < addresses.length - 1 ? NEXT_SENTINEL_MS : COMMAND_TIMEOUT_MS;
        const reply = await withTimeout(systemClock, command, timeoutMs);
        if (!Array.isArray(reply)) throw new Error(`it does not monitor "${name}"`);
        return this.#connector.sentinelNatResolve({ host: String(reply[0]), port: Number(reply[1]) });
      } catch (error) {
        failure = error;
        this.#close();
      }
    }
    throw new Error('no Sentinel has confirmed the primary', { cause: redactCommand(failure) });
  }

  #connect(address: object): SentinelConnection {
    const connection = this.#connector.connectToSentinel(address);
    connection.on('error', () => undefined);
    connection.on('connect', () => connection.stream?.unref());
    return connection;
  }

  #close(): void {
    this.#current?.connection.disconnect();
    this.#current = null;
  }
}
