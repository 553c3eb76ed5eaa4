/** Which keys a command uses, as the server sees it. */
import { Redis } from 'ioredis';

/**
 * Watches all commands that a server gets while work runs.
 *
 * @returns the keys that they name, each once
 */
export async function usedKeys(url: string, work: () => Promise<unknown>): Promise<string[]> {
  const redis = new Redis(url);
  const monitor = await redis.monitor();
  const commands: string[][] = [];
  monitor.on('monitor', (_time: string, command: string[]) => commands.push(command));
  await work();
  const keys = await Promise.all(
    // Refused for a command that has no key.
    commands.map((command) => redis.call('COMMAND', 'GETKEYS', ...command).catch(() => [])),
  );
  monitor.disconnect();
  redis.disconnect();
  return [...new Set(keys.flat() as string[])];
}
