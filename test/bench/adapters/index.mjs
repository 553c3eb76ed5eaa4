/** The libraries under measure, by the names of their files. */
export const RIVALS = ['redlock', 'sesamecare', 'redis-semaphore', 'redlock-universal'];
export const OURS = ['lockproof', 'lockproof-fence', 'lockproof-node-redis', 'lockproof-node-redis-fence'];
export const RAW = { ioredis5: 'raw-ioredis', redis5: 'raw-node-redis' };

/** `lockproof@COMMIT` is that adapter on the runtime of an earlier commit. */
export async function load(id) {
  const [file, commit] = id.split('@');
  const { default: adapter } = await import(`./${file}.mjs`);
  if (!commit) return { id, ...adapter };
  const { loadReleasedRuntime } = await import('../../support/released-runtime.ts');
  const released = adapter.on(loadReleasedRuntime(commit));
  return { id, ...released, name: `${adapter.name} @${commit}`, package: undefined };
}
