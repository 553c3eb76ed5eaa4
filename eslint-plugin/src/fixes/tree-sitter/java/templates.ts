/** The helper method that Java fixes add. It returns the same type as the command that it replaces. */
import { Obstacle } from '../../draft/index.ts';
import type { Command } from '../dialect.ts';
import { guardedScript, type HelperTemplate } from '../helpers.ts';
import { JavaImports } from './imports.ts';
import { libraryOf, typeOfExpression, type JavaLibrary } from './types.ts';
import type { JavaWriter } from './writer.ts';

/** The statement that runs `script`, by library. */
const RUN_SCRIPT: Readonly<Record<JavaLibrary, (imports: JavaImports, args: string) => string>> = {
  jedis: (_, args) => `client.eval(script, 1, key, ${args})`,
  lettuce: (imports, args) =>
    `client.eval(script, ${imports.use('io.lettuce.core.ScriptOutputType')}.INTEGER, new String[] {key}, ${args})`,
  spring: (imports, args) => `client.execute(
                new ${imports.use('org.springframework.data.redis.core.script.DefaultRedisScript')}<>(script, Long.class), ${imports.use('java.util.Collections')}.singletonList(key), ${args})`,
};

export function javaGuardTemplate(
  { name: command, client }: Command,
  { imports, warn }: JavaWriter,
): HelperTemplate {
  const library = libraryOf(client);
  if (!library) throw new Obstacle('otherClient');
  const isRenewal = command === 'expire';
  const [test, action] = guardedScript(isRenewal ? 'pexpire' : 'del');
  const [type, result] = library === 'spring' ? ['boolean', 'owned'] : ['long', 'owned ? 1 : 0'];
  const parameters = `${typeOfExpression(client).replace(',', ', ')} client, String key, String token${isRenewal ? ', long ttlMillis' : ''}`;
  const run = RUN_SCRIPT[library](imports, isRenewal ? 'token, String.valueOf(ttlMillis)' : 'token');
  return (name) => `    /** ${isRenewal ? 'Renews' : 'Releases'} the lock only if it still holds the token. */
    private static ${type} ${name}(${parameters}) {
        String script = "${test}"
                + "${action}";
        boolean owned = token != null && Long.valueOf(1).equals(${run});
        if (!owned) {
            ${warn('"Lock " + key + " has expired or has another owner"')}
        }
        return ${result};
    }`;
}
