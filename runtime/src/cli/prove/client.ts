/** A client of the user's own library, for functions that take one. */
import type { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { findPackage, installing, Problem } from '../shared.ts';
import type { Texts } from '../texts.ts';
import type { Server } from './target.ts';

interface Ioredis {
  Redis: new (url: string) => object;
  Cluster: new (nodes: object[], options: object) => object;
}

type Connectable = EventEmitter & { connect(): Promise<unknown> };

interface NodeRedis {
  createClient: (options: object) => Connectable;
  createCluster: (options: object) => Connectable;
}

type Connect = (library: object, server: Server) => Promise<object>;

/** Cluster clients apply the credentials and scheme of a URL only to the first node, so they are passed as defaults. */
const credentialsOf = ({ user, password }: Server): object => ({
  ...(user && { username: user }),
  ...(password && { password }),
});

const ioredis: Connect = (library, server) => {
  const { Redis, Cluster } = library as Ioredis;
  const { url, host, port, socket, tls, cluster } = server;
  const redisOptions = { ...credentialsOf(server), ...(tls && { tls: {} }) };
  return Promise.resolve(
    cluster ? new Cluster([{ host, port }], { redisOptions }) : new Redis(socket ?? url),
  );
};

const nodeRedis: Connect = async (library, server) => {
  const { createClient, createCluster } = library as NodeRedis;
  const { url, socket: path, tls, cluster } = server;
  const client = cluster
    ? createCluster({ rootNodes: [{ url }], defaults: { ...credentialsOf(server), socket: { tls } } })
    : createClient(path === null ? { url } : { socket: { path } });
  client.on('error', () => undefined);
  await client.connect();
  return client;
};

const LIBRARIES: readonly (readonly [name: string, connect: Connect])[] = [
  ['ioredis', ioredis],
  ['redis', nodeRedis],
  ['iovalkey', ioredis],
];

/**
 * Connects the library that a module imports, else the first that is installed.
 *
 * @param file the module
 * @throws Problem when there is none
 */
export async function connectClient(file: string, server: Server, texts: Texts): Promise<object> {
  const code = readFileSync(file, 'utf8');
  const imported = (name: string): boolean => new RegExp(`['"]${name}['"]`).test(code);
  const installed = LIBRARIES.flatMap(([name, connect]) => {
    const found = findPackage(name, file);
    return found === null ? [] : [{ name, connect, found }];
  });
  const library = installed.find(({ name }) => imported(name)) ?? installed[0];
  if (!library) throw new Problem(texts.prove.noClient(installing(['ioredis'])));
  return library.connect((await import(library.found)) as object, server).catch((error: unknown) => {
    throw new Problem(texts.prove.clientFailed(String(error)));
  });
}
