/** What an error means. Servers and clients word it differently, and a wrapper can hide the client, so all wordings apply. */
type Source = 'redis' | 'redis6' | 'proxy' | 'ioredis' | 'nodeRedis' | 'glide' | 'upstash' | 'bun';

/** The first kind that matches applies. Before version 7, Redis puts `ERR Error running script` before a script's error. */
const KINDS = {
  /** The server has forgotten the script. */
  noScript: { redis: /NOSCRIPT/, glide: /NoScriptError/ },
  /** The keys cannot be used together. The lock alone, without its queues, may be accepted. */
  keysRefused: { redis: /NOPERM.*key|same slot/i, proxy: /bad lua script/i, glide: /PermissionDenied.*key/ },
  /** An ACL forbids a command, or a key inside a script. */
  denied: { redis: /NOPERM|ACL failure/, redis6: /user executing/, glide: /PermissionDenied/ },
  /** The keys are on two Cluster nodes, and nothing ran. */
  migrating: { redis: /TRYAGAIN/, ioredis: /Cluster redirections.*(?:ASK|MOVED)/, glide: /TryAgain/ },
  /** valkey-glide retries a migrating slot until its timeout, so this is either that or a command that still runs. */
  slowOrMigrating: { glide: /(?:Error:|Request) timed out/ },
  /** The command may have run, and the client does not resend it. */
  interrupted: {
    nodeRedis: /socket closed unexpectedly|ECONNRESET|EPIPE/i,
    glide: /connection (?:error|lost)/i,
    bun: /connection closed/i,
  },
  /** The client has stopped waiting, but keeps the command until the server replies. */
  stillQueued: { ioredis: /Command timed out/ },
  /** Nothing was written, and a later attempt may succeed. */
  notNow: {
    redis: /\b(?:READONLY|OOM|MISCONF|LOADING|CLUSTERDOWN|max number of clients)\b/i,
    redis6: /cluster is down|non local key|-NOREPLICAS/,
    ioredis: /connection is closed|isn't writeable|none of startup nodes/i,
    nodeRedis: /offline/,
    glide: /BusyLoadingError/,
    upstash: /max concurrent connections/,
    bun: /connection has failed/i,
  },
  /**
   * A proxy has lost its server, and the command may have run. twemproxy replies with the socket's error, `unknown` if the server
   * closed it, and `Invalid argument` in place of OOM, LOADING and BUSY.
   */
  unreachable: {
    proxy:
      /ERR (?:Connection (?:refused|reset|timed out)|Broken pipe|No route|(?:Host|Network) is|(?:unknown|Invalid argument)$)/,
  },
  invalid: {
    redis: /\b(?:ERR|NOAUTH|WRONGPASS|WRONGTYPE|CROSSSLOT)\b/,
    ioredis: /subscriber mode/,
    glide: /ResponseError|AuthenticationFailed|CrossSlot/,
    upstash: /Unauthorized/,
  },
} satisfies Record<string, Partial<Record<Source, RegExp>>>;

type ErrorKind = keyof typeof KINDS;

/** Returns undefined for other errors, such as a timeout: the command may have run, and a later one may succeed. */
export function kindOf(error: unknown): ErrorKind | undefined {
  const text = String(error);
  const kinds = Object.keys(KINDS) as ErrorKind[];
  return kinds.find((kind) => Object.values(KINDS[kind]).some((wording) => wording.test(text)));
}

/** True if the same command would fail again until the server's configuration or data changes. */
export function isPermanent(error: unknown): boolean {
  const kind = kindOf(error);
  return kind === 'keysRefused' || kind === 'denied' || kind === 'invalid';
}
