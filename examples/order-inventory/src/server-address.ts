/** Formats an address without user and password. */
export function withoutPassword(url: string): string {
  if (!URL.canParse(url)) return url.slice(url.lastIndexOf('@') + 1);
  const { protocol, host, pathname } = new URL(url);
  return `${protocol}//${host}${pathname}`;
}

/** Creates an error that names the server and the cause. */
export const createConnectionError = (what: string, url: string, cause: unknown): Error =>
  new Error(`${what} at ${withoutPassword(url)} can't be used: ${reasonOf(cause)}`, { cause });

/** If every address of a host refuses, Node throws an AggregateError without a message. */
function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join('; ');
  return error instanceof Error ? error.message : String(error);
}
