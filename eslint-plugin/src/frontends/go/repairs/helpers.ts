/** Functions that a repair adds to a Go file, once for a package. */
import type { Helper } from '../../repairs/helpers.js';
import type { Imports } from './imports.js';
import type { Known } from './sent.js';

/** What a function is told about a lock. */
const paramsOf = ({ client, path }: Known, imports: Imports): string => {
  const context = client.hasContext ? `ctx ${imports.use('context')}.Context, ` : '';
  return `${context}client ${client.type(imports.use(path))}, key string, token interface{}`;
};

/** Sends a command only while the lock holds the token. @param command with its arguments, in Lua */
const scriptWith = (command: string): string =>
  `const script = \`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call(${command}) end return 0\``;

/** Deletes a lock and brings an error, also where the lock was lost before. */
export const releaser = (known: Known, imports: Imports): Helper => {
  const [redis, errors] = [imports.use(known.path), imports.use('errors')];
  const params = paramsOf(known, imports);
  return {
    name: 'releaseLock',
    write: (name) => `// ${name} deletes a lock only while it holds the token. A lost lock is an error, too.
func ${name}(${params}) error {
	${scriptWith('"del", KEYS[1]')}
	released, err := ${known.client.run(redis, 'token')}
	if err == nil && released == 0 {
		return ${errors}.New("the lock was lost before its release")
	}
	return err
}
`,
  };
};

/** Extends a lock and brings an error, also where the lock was lost before. */
export const extender = (known: Known, imports: Imports): Helper => {
  const [redis, errors, time] = [imports.use(known.path), imports.use('errors'), imports.use('time')];
  const params = paramsOf(known, imports);
  return {
    name: 'extendLock',
    write: (name) => `// ${name} extends a lock only while it holds the token. A lost lock is an error, too.
func ${name}(${params}, ttl ${time}.Duration) error {
	${scriptWith('"pexpire", KEYS[1], ARGV[2]')}
	extended, err := ${known.client.run(redis, 'token, ttl.Milliseconds()')}
	if err == nil && extended == 0 {
		return ${errors}.New("the lock was lost")
	}
	return err
}
`,
  };
};

/** Deletes a lock for those who ask a command for its answer. */
export const answeringReleaser = (known: Known, imports: Imports): Helper => {
  const [redis, errors] = [imports.use(known.path), imports.use('errors')];
  const params = paramsOf(known, imports);
  return {
    name: 'deleteLock',
    write: (name) => `// ${name} is DEL for a lock that holds the token. A lost lock is an error, too.
func ${name}(${params}) *${redis}.IntCmd {
	${scriptWith('"del", KEYS[1]')}
	released, err := ${known.client.run(redis, 'token')}
	if err == nil && released == 0 {
		err = ${errors}.New("the lock was lost before its release")
	}
	return ${redis}.NewIntResult(int64(released), err)
}
`,
  };
};

/** For those who have no package that makes unique ids. */
export const tokenMaker = (imports: Imports): Helper => {
  const rand = imports.use('crypto/rand');
  const hex = imports.use('encoding/hex');
  return {
    name: 'newLockToken',
    write: (name) => `// ${name} makes a text that no other request has.
func ${name}() string {
	token := make([]byte, 16)
	if _, err := ${rand}.Read(token); err != nil {
		panic(err)
	}
	return ${hex}.EncodeToString(token)
}
`,
  };
};
