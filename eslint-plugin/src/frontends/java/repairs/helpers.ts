/** Methods that a repair adds to a Java class. */
import type { Helper } from '../../repairs/helpers.js';
import type { Client } from './clients.js';
import type { Imports } from './imports.js';

interface Around {
  /** The type of the client, as the class declares it. */
  readonly type: string;
  readonly imports: Imports;
  /** Writes a warning into the log of the class. @param text a Java expression */
  readonly warn: (text: string) => string;
}

export const releaser = ({ brings, run }: Client, { type, imports, warn }: Around): Helper => ({
  name: 'releaseOwnLock',
  write: (name) => `    /** Deletes a lock only while it holds the token. */
    private static ${brings} ${name}(${type} client, String key, String token) {
        String script =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
        ${brings} released = ${run(imports.use)};
        if (${brings === 'long' ? 'released == 0' : '!released'}) {
            ${warn('"lock " + key + " was lost before its release"')}
        }
        return released;
    }
`,
});
