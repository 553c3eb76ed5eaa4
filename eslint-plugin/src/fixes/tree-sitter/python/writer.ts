/** Writes one Python draft. */
import type { Node as Syntax } from 'web-tree-sitter';
import { valuesOf } from '../../../frontends/python/replies.ts';
import { argumentsOf, childrenOf } from '../../../frontends/syntax.ts';
import { obstacleAt, type Command, type LoggingWriter, type Source } from '../dialect.ts';
import { indentUnit, insertAt, reindent, withLeadingComments } from '../edits.ts';
import { guardedScript, Helpers, type HelperTemplate } from '../helpers.ts';
import { methodName } from '../nodes.ts';
import { PythonImports } from './imports.ts';

const MODULE_LOGGER =
  /^(\w+)(?:: [\w.]+)? = [\w.]*get_?(?:task_)?logger\(|^from loguru import (logger)\s*$/im;

export const awaitPrefix = (call: Syntax): string => (call.parent?.type === 'await' ? 'await ' : '');

export function createPythonWriter(source: Source): LoggingWriter {
  const { root, text } = source;
  const imports = new PythonImports(root);
  const helpers = new Helpers(text);
  const [, assigned, imported] = MODULE_LOGGER.exec(text) ?? [];
  const warn = (message: string): string =>
    `${assigned ?? imported ?? `${imports.use('logging', 'getLogger')}(__name__)`}.warning(${message})`;
  return {
    warn,
    newToken: () => `${imports.use('uuid', 'uuid4')}().hex`,
    guard(command, token) {
      const { call, name, client, key, args } = command;
      // EXPIRE also accepts a timedelta and options, but EVAL does not.
      if (name === 'expire' && (argumentsOf(call).length !== 2 || !args.every(isInteger)))
        throw obstacleAt(source, 'otherCommand', call);
      const verb = name === 'del' ? 'release' : 'renew';
      const helper = helpers.use([`_${verb}_owned_lock`], pythonGuardTemplate(command, warn));
      return `${helper}(${[client.text, key.text, token, ...args.map((each) => each.text)].join(', ')})`;
    },
    finish(edits) {
      // A helper must be defined before module-level code calls it.
      const offset = Math.min(...edits.filter((edit) => edit.text !== '').map(({ range }) => range[0]));
      const first = childrenOf(root).find(({ endIndex }) => endIndex > offset) ?? root;
      const { startIndex } = withLeadingComments(first);
      const added = helpers
        .list()
        .map((code) => insertAt(startIndex, `${reindent(code, indentUnit(text))}\n\n`));
      return [...imports.update([...added, ...edits]), ...added, ...edits];
    },
  };
}

function isInteger(node: Syntax): boolean {
  if (node.type === 'integer') return true;
  const values = valuesOf(node).flatMap((value) => (value.type === 'identifier' ? valuesOf(value) : [value]));
  return (
    values.length > 0 &&
    values.every(({ text }) => /^[\d_ *]+$|^\w+: int\b|^\w+=\d+$|^int\([^()]*\)$/.test(text))
  );
}

function pythonGuardTemplate({ call, name: command }: Command, warn: LoggingWriter['warn']): HelperTemplate {
  const isRenewal = command === 'expire';
  const [test, action] = guardedScript(isRenewal ? methodName(call) : 'del');
  const ttl = isRenewal ? ', ttl' : '';
  const wait = awaitPrefix(call);
  return (name) => `${wait && 'async '}def ${name}(client, key, token${ttl}):
    """${isRenewal ? 'Renew' : 'Release'} the lock only if it still holds the token."""
    script = (
        "${test}"
        "${action}"
    )
    owned = token is not None and ${wait}client.eval(script, 1, key, token${ttl})
    if not owned:
        ${warn('f"Lock {key} has expired or has another owner"')}
    return ${isRenewal ? 'bool(owned)' : 'owned'}
`;
}
