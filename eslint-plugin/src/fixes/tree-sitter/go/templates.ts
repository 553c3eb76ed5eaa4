/** The helper functions that Go fixes add. Each returns the same types as the command that it replaces. */
import type { Node as Syntax } from 'web-tree-sitter';
import { guardedScript, type HelperTemplate } from '../helpers.ts';
import type { GoClient } from './client.ts';
import { GoImports } from './imports.ts';

const LOGRUS = 'github.com/sirupsen/logrus';

export const logPackage = (imports: GoImports, at?: Syntax): string =>
  imports.use(imports.find(LOGRUS) ? LOGRUS : 'log', at);

export function guardTemplate(
  { library, path }: GoClient,
  { hasContext, isRenewal }: { hasContext: boolean; isRenewal: boolean },
  imports: GoImports,
): HelperTemplate {
  const [redis, log] = [imports.use(path), logPackage(imports)];
  const context = hasContext ? `ctx ${imports.use('context')}.Context, ` : '';
  const evaluate = (args: string): string =>
    `client.Eval(${hasContext ? 'ctx, ' : ''}script, []string{key}, ${args}).Int64()`;
  const parameters = `${context}client ${redis}.Cmdable, key string, token interface{}`;
  const variants = {
    redigo: [
      `(conn ${redis}.Conn, key, token interface{}) (interface{}, error)`,
      `${redis}.Int64(conn.Do("EVAL", script, 1, key, token))`,
      'n, err',
    ],
    release: [`(${parameters}) *${redis}.IntCmd`, evaluate('token'), `${redis}.NewIntResult(n, err)`],
    renew: [
      `(${parameters}, ttl ${imports.use('time')}.Duration) *${redis}.BoolCmd`,
      evaluate('token, ttl.Milliseconds()'),
      `${redis}.NewBoolResult(n == 1, err)`,
    ],
  } as const;
  const verb = isRenewal ? 'renew' : 'release';
  const [signature, call, result] = variants[library === 'redigo' ? library : verb];
  return (name) => `// ${name} ${verb}s the lock only if it still holds the token.
func ${name}${signature} {
	const script = "${guardedScript(isRenewal ? 'pexpire' : 'del').join('')}"
	n, err := ${call}
	if err != nil {
		${log}.Printf("could not ${verb} lock %s: %v", key, err)
	} else if n == 0 {
		${log}.Printf("lock %s has expired or has another owner", key)
	}
	return ${result}
}
`;
}

export const tokenTemplate =
  (imports: GoImports): HelperTemplate =>
  (name) => `// ${name} returns a random value that identifies one acquisition.
func ${name}() string {
	token := make([]byte, 16)
	if _, err := ${imports.use('crypto/rand')}.Read(token); err != nil {
		panic(err)
	}
	return ${imports.use('encoding/hex')}.EncodeToString(token)
}
`;
