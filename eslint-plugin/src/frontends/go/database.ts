/** Transactions and reads of GORM, sqlx and `database/sql`. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.ts';
import { callInTransaction } from '../database.ts';
import { methodOf } from './commands.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import type { GoFile } from './file.ts';

/** Methods that fill the variable behind their first argument. */
const READS_INTO = /^(?:First|Last|Take|Find|Scan|(?:Get|Select)(?:Context)?)$/;

/** Null for other calls. */
export function lowerDatabaseCall(call: Syntax, file: GoFile): Node | null {
  const { tree } = file;
  const method = methodOf(call, file);
  if (!method) return null;
  const { name, on } = method;
  const [first, ...rest] = method.args;
  const send = (sent: string, args: readonly Node[] = []): Node =>
    tree.send(call, lowerExpression(on, file), sent, args);
  if (name === 'Transaction' && first?.type === 'func_literal')
    return callInTransaction(call, lowerExpression(first, file), tree);
  if (!/(?:db|tx|orm|pool)\b/i.test(on.text) || /rdb|redis/i.test(on.text)) return null;
  if (/^Begin(?:Tx)?x?$/.test(name)) {
    // GORM returns the transaction alone, `database/sql` with an error.
    const hasError = call.parent?.parent?.firstNamedChild?.namedChildCount === 2;
    return hasError ? tree.list(call, [send('transaction'), tree.literal(call, null)]) : send('transaction');
  }
  if (!first) return name === 'Commit' || name === 'Rollback' ? send(name.toLowerCase()) : null;
  if (!READS_INTO.test(name) || !/^&\w+$/.test(first.text)) return null;
  const right = send(name, lowerAll(rest, file));
  const read = tree.assign(call, lowerExpression(first, file), right);
  return tree.sequence(call, [read, tree.unknown(call)]);
}
