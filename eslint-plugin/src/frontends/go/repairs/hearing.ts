/** A script that compares and deletes answers 0 for a lock that was lost: has somebody hear of it, in the log or as an error. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import { indentAt, put } from '../../repairs/places.js';
import { field } from '../../syntax.js';
import { itemsOf } from '../file.js';
import type { Imports } from './imports.js';
import { askedOf, heard, isDropped, statementAround } from './release.js';
import type { Known } from './sent.js';

interface Script {
  readonly call: Syntax;
  /** The call as it will be. */
  readonly text: string;
  readonly known: Known;
  /** A statement that tells of `err`. */
  readonly tell: () => string;
}

/** Null where more hangs on the answer than an error. */
export function hear({ call, text, known, tell }: Script, imports: Imports): Edit | null {
  const { node, asks } = askedOf(call);
  const statement = statementAround(node);
  const released = statement && ['released', 'deleted'].find((name) => !hasWord(statement.parent, name));
  // A wrapper brings a pair where the client itself brings a command.
  const isWrapped = known.client.brings === 'command' && asks === null && targetsOf(node).length > 1;
  if (!released || isWrapped) return null;
  const count = known.client.count(known.redis, text);
  if (isDropped(node, statement))
    return put(
      statement,
      heard(statement, `${released}, err := ${count}; err != nil || ${released} == 0`, tell()),
    );
  const error = errorOf(node, statement, asks === 'Err');
  if (!error) return null;
  const lines = [
    `${released}, ${error.name} := ${count}`,
    `if ${error.name} == nil && ${released} == 0 {`,
    `\t${error.name} = ${imports.use('errors')}.New("the lock was lost before its release")`,
    '}',
    ...(error.rest === null ? [] : [error.rest]),
  ];
  return put(statement, lines.join(`\n${indentAt(statement)}`));
}

const hasWord = (node: Syntax | null, word: string): boolean =>
  new RegExp(`\\b${word}\\b`).test(node?.text ?? '');

const targetsOf = ({ parent }: Syntax): Syntax[] =>
  itemsOf(parent?.type === 'expression_list' && parent.parent ? field(parent.parent, 'left') : null);

interface Failure {
  readonly name: string;
  /** What remains of the statement. */
  readonly rest: string | null;
}

/** `_, err := script.Run(…).Result()`, also before the condition of an `if`; `return script.Run(…).Err()` */
function errorOf(node: Syntax, statement: Syntax, isError: boolean): Failure | null {
  if (statement.type === 'return_statement')
    return isError && statement.text === `return ${node.text}` ? { name: 'err', rest: 'return err' } : null;
  const isBranch = statement.type === 'if_statement';
  const binding = isBranch ? field(statement, 'initializer') : statement;
  if (binding?.type !== 'short_var_declaration') return null;
  const targets = itemsOf(field(binding, 'left'));
  const name = targets.at(-1)?.text ?? '';
  const isAlone = isError ? targets.length === 1 : targets.length === 2 && targets[0]?.text === '_';
  if (!isAlone || itemsOf(field(binding, 'right'))[0]?.id !== node.id) return null;
  if (!isBranch) return { name, rest: null };
  const condition = field(statement, 'condition');
  // Behind the branch, the name may be declared anew.
  const behind = statement.parent?.text.slice(statement.endIndex - statement.parent.startIndex) ?? '';
  if (new RegExp(`\\b${name}\\s*:=`).test(behind)) return null;
  return (
    condition && { name, rest: `if ${statement.text.slice(condition.startIndex - statement.startIndex)}` }
  );
}
