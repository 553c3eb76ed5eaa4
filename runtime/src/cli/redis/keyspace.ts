/** Key commands across all primaries of a deployment. */
import type { Deployment } from './deployment.ts';
import { ReplyError, type Reply } from './resp.ts';

/** Keys per SCAN call: few enough not to block the server. */
const SCAN_STEP = '1000';

export class Keyspace {
  readonly #deployment: Deployment;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  /** Returns the value of a string key, or the serialised value of any other type. */
  async get(key: string): Promise<Reply> {
    try {
      return await this.#send(key, 'GET');
    } catch (error) {
      if (error instanceof ReplyError && error.kind === 'WRONGTYPE') return this.#send(key, 'DUMP');
      throw error;
    }
  }

  async pttl(key: string): Promise<number> {
    return Number(await this.#send(key, 'PTTL'));
  }

  pexpire(key: string, ms: number): Promise<unknown> {
    return this.#send(key, 'PEXPIRE', String(ms));
  }

  /** All keys whose name contains a text, in alphabetical order. The text must have no special characters of a pattern. */
  async find(text: string): Promise<string[]> {
    const found = new Set<string>();
    for (const { address } of await this.#deployment.findPrimaries()) {
      const node = await this.#deployment.connect(address);
      let cursor = '0';
      do {
        const reply = await node.send('SCAN', cursor, 'MATCH', `*${text}*`, 'COUNT', SCAN_STEP);
        const [next, keys] = reply as [string, string[]];
        for (const key of keys) found.add(key);
        cursor = next;
      } while (cursor !== '0');
    }
    return [...found].sort();
  }

  async remove(keys: readonly string[]): Promise<void> {
    for (const key of keys) await this.#send(key, 'DEL');
  }

  /** Follows a Cluster's redirect to the node that owns the key. */
  async #send(key: string, command: string, ...args: string[]): Promise<Reply> {
    const deployment = this.#deployment;
    const reply = await deployment.seed.trySend(command, key, ...args);
    if (!(reply instanceof ReplyError)) return reply;
    const [, host, port] = /^MOVED \d+ (\S*):(\d+)/.exec(reply.message) ?? [];
    if (host === undefined) throw reply;
    const node = await deployment.connect(deployment.resolve(host, Number(port)));
    return node.send(command, key, ...args);
  }
}
