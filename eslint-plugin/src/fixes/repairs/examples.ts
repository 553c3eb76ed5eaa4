/** Parts of the right examples on the rules' pages, for a repair that has no code of its own. A test finds each on its page. */
export const EXAMPLES = {
  token: `export async function lockDesk(key, userId) {
  const token = \`\${userId}:\${crypto.randomUUID()}\`;
  return (await redis.set(key, token, 'PX', 8000, 'NX')) ? token : null;
}`,
  release: `const UNLOCK = \`
if redis.call('get', KEYS[1]) == ARGV[1] then
  return redis.call('del', KEYS[1])
end
return 0\`;

export async function unlock(key, token) {
  return (await redis.eval(UNLOCK, 1, key, token)) === 1;
}`,
  renew: `const RENEW = \`
if redis.call('get', KEYS[1]) == ARGV[1] then
  return redis.call('pexpire', KEYS[1], ARGV[2])
end
return 0\`;

export async function renewLock(key, token) {
  if ((await redis.eval(RENEW, 1, key, token, 8000)) !== 1) throw new Error(\`\${key} was lost\`);
}`,
};
