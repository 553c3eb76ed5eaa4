/** Functions that a repair adds to a Python file. */
import type { Helper } from '../../repairs/helpers.js';
import type { Imports } from './imports.js';

interface Around {
  readonly isAsync: boolean;
  readonly imports: Imports;
  /** Writes a warning into the log of the file. @param text may have names in braces */
  readonly warn: (text: string) => string;
}

const ofOwner = (
  { isAsync, warn }: Around,
  { name, params, note, does, lost }: Readonly<Record<'name' | 'params' | 'note' | 'does' | 'lost', string>>,
): Helper => {
  const [define, wait] = isAsync ? ['async def', 'await '] : ['def', ''];
  return {
    name,
    write: (own) => `${define} ${own}(client, key, token${params}):
    """${note}"""
    script = (
        'if redis.call("get", KEYS[1]) == ARGV[1] then '
        'return redis.call(${does}) end return 0'
    )
    done = ${wait}client.eval(script, 1, key, token${params})
    if not done:
        ${warn(`lock {key} was lost before ${lost}`)}
    return done
`,
  };
};

export const releaser = (around: Around): Helper =>
  ofOwner(around, {
    name: 'release_own_lock',
    params: '',
    note: 'Deletes a lock only while it holds the token.',
    does: '"del", KEYS[1]',
    lost: 'its release',
  });

/** @param command `expire` or `pexpire` */
export const renewer = (around: Around, command: string): Helper =>
  ofOwner(around, {
    name: 'extend_own_lock',
    params: ', ttl',
    note: 'Extends a lock only while it holds the token.',
    does: `"${command}", KEYS[1], ARGV[2]`,
    lost: 'its renewal',
  });
