/** Runs one instance of a generated application, with the real clients and runtime, and records what it does. */
import * as crypto from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { compileFunction } from 'node:vm';
import { transformSync } from 'esbuild';
import * as ioredis from 'ioredis';
import * as lockproof from 'lockproof';
import * as nodeRedis from 'redis';
import { expect, vi } from 'vitest';
import type { Files } from '../../../support/project.ts';

type Callback = () => unknown;

/** CommonJS, by the name with which the other modules import it. */
export type Modules = ReadonlyMap<string, string>;

export function toModules(files: Files): Modules {
  const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
  const sources = Object.entries(files).filter(([name]) => /(?<!\.d)\.[jt]s$/.test(name));
  return new Map(
    sources.map(([name, code]) => [
      `./${name.replace(/ts$/, 'js')}`,
      `'use strict';${transformSync(code, { loader: 'ts', format: 'cjs', tsconfigRaw }).code}`,
    ]),
  );
}

export class Sandbox {
  /** The calls of `console`, each with its level first. */
  readonly log: string[] = [];
  readonly tests: Callback[] = [];
  readonly timers = new Set<Callback>();
  /** Redis executes the next command with this key, but the client reports a failure. */
  loseReplyFor: string | undefined;
  private readonly connections = new Set<{ close: () => void }>();
  private readonly pending = new Set<Promise<unknown>>();
  private readonly modules: Modules;
  private readonly loaded: Map<string, unknown>;
  private readonly globals: Readonly<Record<string, unknown>>;

  constructor(modules: Modules, url: string) {
    this.modules = modules;
    this.loaded = new Map<string, unknown>([
      ['node:crypto', crypto],
      ['lockproof', lockproof],
      ['ioredis', { ReplyError: ioredis.ReplyError as unknown, Redis: this.defineIoredis(url) }],
      ['redis', { ErrorReply: nodeRedis.ErrorReply, createClient: () => this.createNodeRedis(url) }],
      ['vitest', { expect, vi, test: (_: string, body: Callback) => this.tests.push(body) }],
    ]);
    const levels = ['info', 'log', 'warn', 'error'].map((level): [string, unknown] => [
      level,
      (...words: unknown[]) => this.log.push([level, ...words].join(' ')),
    ]);
    this.globals = {
      console: Object.fromEntries(levels),
      process: { env: { REDIS_URL: url }, pid: process.pid },
      setInterval: (callback: Callback) => (this.timers.add(callback), callback),
      clearInterval: (callback: Callback) => this.timers.delete(callback),
    };
  }

  get openConnections(): number {
    return this.connections.size;
  }

  readonly load = (specifier: string): unknown => {
    if (this.loaded.has(specifier)) return this.loaded.get(specifier);
    const code = this.modules.get(specifier);
    if (code === undefined) throw new Error(`Cannot find module ${specifier}`);
    const module = { exports: {} };
    const scope = { ...this.globals, require: this.load, module };
    compileFunction(code, Object.keys(scope)).call(null, ...Object.values(scope));
    this.loaded.set(specifier, module.exports);
    return module.exports;
  };

  /** Waits for the commands that nobody awaits, such as the runtime's clean-up after a failed acquire. */
  async settle(): Promise<void> {
    do {
      await Promise.allSettled(this.pending);
      await setImmediate();
    } while (this.pending.size > 0);
  }

  close(): void {
    for (const { close } of this.connections) close();
  }

  private async deliver<Reply>(operands: readonly unknown[], pending: Promise<Reply>): Promise<Reply> {
    this.pending.add(pending);
    const reply = await pending.finally(() => this.pending.delete(pending));
    if (this.loseReplyFor === undefined || !operands.includes(this.loseReplyFor)) return reply;
    this.loseReplyFor = undefined;
    throw new Error('Command timed out');
  }

  /** Returns a function that closes the connection, and stops counting it. */
  private track(close: () => void): () => void {
    const connection = {
      close: () => {
        if (this.connections.delete(connection)) close();
      },
    };
    this.connections.add(connection);
    return connection.close;
  }

  private defineIoredis(url: string): unknown {
    const [track, deliver] = [this.track.bind(this), this.deliver.bind(this)];
    const queued = new WeakSet<object>();
    return class extends ioredis.Redis {
      override disconnect = track(() => {
        super.disconnect();
      });

      constructor() {
        super(url);
      }

      override sendCommand(...[command, stream]: Parameters<ioredis.Redis['sendCommand']>): unknown {
        const pending = super.sendCommand(command, stream) as Promise<unknown>;
        // The client sends a queued command a second time, and drops that promise.
        return queued.has(command) ? pending : (queued.add(command), deliver(command.args, pending));
      }
    };
  }

  private createNodeRedis(url: string): unknown {
    const client = nodeRedis.createClient({ url });
    const [send, connect] = [client.sendCommand.bind(client), client.connect.bind(client)];
    const destroy = this.track(client.destroy.bind(client));
    // The views of a client, such as `withCommandOptions`, inherit from its prototype too.
    Object.assign(Object.getPrototypeOf(client) as object, {
      sendCommand: (...[operands, options]: Parameters<typeof send>) =>
        this.deliver(operands, send(operands, options)),
    });
    return Object.assign(client, { destroy, connect: () => connect().catch(() => client) });
  }
}
