/** Starts a temporary Redis or Valkey server for tests and demonstrations. */
import { once } from 'node:events';
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../node.ts';

export interface RedisServer {
  url: string;
  host: string;
  port: number;
  pid: number;
  /** Ends this process and removes its folder. */
  stop(): Promise<void>;
}

export interface RedisServerOptions {
  /** The program to start; by default `redis-server`, else `valkey-server`, as found on PATH. */
  binary?: string;
  /** Further arguments, such as `['--cluster-enabled', 'yes']`; the name of a configuration file comes first. */
  args?: readonly string[];
}

const HOST = '127.0.0.1';
const READY_MS = 60_000;
/** A node of a Cluster also listens 10,000 above its port. */
const MAX_PORT = 55_535;
const MAX_ATTEMPTS = 4;

/** There is no server program to start. */
export class NoRedisServerError extends Error {
  readonly code = 'LOCKPROOF_NO_REDIS';

  constructor(tried: readonly string[]) {
    super(
      `no ${tried.join(' or ')} on PATH: install one (Debian and Ubuntu: apt-get install redis-server; macOS: brew install redis)`,
    );
    this.name = 'NoRedisServerError';
  }
}

/**
 * Starts a server on a free port of 127.0.0.1 that keeps nothing on disk, and waits until it answers.
 *
 * @throws NoRedisServerError when there is no program to start
 */
export async function startRedisServer(options: RedisServerOptions = {}): Promise<RedisServer> {
  const programs = options.binary ? [options.binary] : ['redis-server', 'valkey-server'];
  for (const program of programs) {
    const server = await start(program, options.args ?? []);
    if (server) return server;
  }
  throw new NoRedisServerError(programs);
}

/** Null when the program does not exist. */
async function start(program: string, args: readonly string[], attempt = 1): Promise<RedisServer | null> {
  const folder = await mkdtemp(join(tmpdir(), 'lockproof-redis-'));
  const port = await freePort();
  const ours = ['--port', String(port), '--bind', HOST, '--dir', folder, '--save', '', '--appendonly', 'no'];
  const files = args.slice(0, args[0]?.startsWith('-') === false ? 1 : 0);
  const child = spawn(program, [...files, ...ours, ...args.slice(files.length)], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const output: string[] = [];
  child.stdout.on('data', (chunk: Buffer) => output.push(chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => output.push(chunk.toString()));
  const exited = new Promise<NodeJS.ErrnoException | number | null>((resolve) => {
    child.once('error', resolve);
    child.once('exit', resolve);
  });
  running.add(child);
  process.off('exit', killAll).once('exit', killAll);
  const stop = async (): Promise<void> => {
    running.delete(child);
    if (child.exitCode === null && child.signalCode === null) child.kill('SIGTERM');
    await exited;
    await rm(folder, { recursive: true, force: true });
  };
  const ended = await Promise.race([exited, waitUntilReady(port, child, output)]);
  if (ended === 'ready')
    return { url: `redis://${HOST}:${String(port)}`, host: HOST, port, pid: child.pid ?? -1, stop };
  await stop();
  if (ended instanceof Error && ended.code === 'ENOENT') return null;
  const cause = ended instanceof Error ? ended.message : output.join('').trim();
  // Another process has taken the free port first.
  if (attempt < MAX_ATTEMPTS && cause.includes('already in use')) return start(program, args, attempt + 1);
  throw new Error(`${program} did not start: ${cause}`);
}

const running = new Set<ChildProcess>();

/** Stops the servers that were not stopped before the process exits. */
function killAll(): void {
  for (const child of running) child.kill('SIGKILL');
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, HOST);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port > MAX_PORT ? freePort() : port;
}

/** Resolves when the server answers PING. Another one that has taken the free port first answers too, and is told by its process id. */
async function waitUntilReady(
  port: number,
  child: ChildProcess,
  output: readonly string[],
): Promise<'ready'> {
  const isOwn = async (): Promise<boolean> => {
    const [, pid] = /^process_id:(\d+)/m.exec(await ask(port, 'INFO server')) ?? [];
    // A server with a password hides its id, and one that a script has started logs it.
    return !pid || Number(pid) === child.pid || output.join('').includes(`${pid}:`);
  };
  const end = monotonicMs() + READY_MS;
  while (monotonicMs() < end && child.exitCode === null) {
    if (/^(?:\+PONG|-NOAUTH)/.test(await ask(port, 'PING')) && (await isOwn())) return 'ready';
    await sleep(20);
  }
  throw new Error(`the server did not answer on port ${String(port)} within ${String(READY_MS)} ms`);
}

async function ask(port: number, command: string): Promise<string> {
  const socket = connect(port, HOST);
  socket.write(`${command}\r\n`);
  const reply = await once(socket, 'data').then(String, () => '');
  socket.destroy();
  return reply;
}
