/** Calls: of Redis clients, of functions that everybody knows, and all others. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { placeIn } from '../tree.js';
import { answerOf, errorAlone } from './answers.js';
import { MAKES_SCRIPT } from './clients.js';
import { builtCommand } from './commands.js';
import { expression } from './expressions.js';
import { isContext, type GoFile } from './file.js';
import { madeMutex } from './libraries.js';
import { knownCall, takesNoTime } from './known-functions.js';
import { transaction } from './transactions.js';
import { argumentsOf, field } from '../syntax.js';

export function call(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const built = builtCommand(node, file) ?? madeMutex(node, file) ?? transaction(node, file);
  if (built) return built;
  const answer = answerOf(node, file);
  if (answer?.asks === 'nothing') return tree.not(node, answer.value);
  if (answer) return answer.asks === 'error' ? errorAlone(node, answer, file) : answer.value;
  const called = field(node, 'function') ?? node;
  const args = argumentsOf(node).filter((arg) => !isContext(arg, file));
  const known = scriptOf(node, called, args, file) ?? knownCall(node, called, args, file);
  if (known) return known;
  const given = args.map((arg) => expression(arg, file));
  const made = tree.call(node, placeIn(expression(called, file)), given);
  return takesNoTime(called.text) ? made : tree.wait(node, made);
}

/** A script is its text. redigo's number of keys comes first there, and after the text in the command. */
function scriptOf(node: Syntax, called: Syntax, args: readonly Syntax[], file: GoFile): Node | null {
  const [first, second] = args;
  if (!first || !MAKES_SCRIPT.test(called.text)) return null;
  return second && first.type === 'int_literal'
    ? file.tree.list(node, [expression(second, file), expression(first, file)])
    : expression(first, file);
}
