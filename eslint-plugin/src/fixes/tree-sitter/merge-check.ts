/** Merges an owner check and the command that it guards into one atomic call. */
import type { Node as Syntax } from 'web-tree-sitter';
import { COMMENTS, contains, field } from '../../frontends/syntax.ts';
import type { Edit } from '../result.ts';
import type { Command, Dialect } from './dialect.ts';
import { marginOf, removeStatement } from './edits.ts';
import { discardingStatement, isInBlock, listStatements, nextStatement } from './nodes.ts';
import type { OwnerCheck } from './owner-check.ts';

/** What a function returns when it deleted nothing, which is also the result of the atomic call then. */
const RETURNS_NOTHING = /^return (?:[fF]alse|0L?|nil);?$/;
/** Matches a statement that returns the command's reply, once the call's text is replaced by `@`. */
const RETURNS_REPLY =
  /^return (?:(?:await )?@(?: > 0| == 1L?)?|(?:bool|Boolean\.TRUE\.equals)\((?:await )?@\)|@\.Err\(\));?$/;

/** Null if the check has to stay. @param call the text of the atomic call */
export function mergeOwnerCheck(
  check: OwnerCheck,
  command: Command,
  call: string,
  dialect: Dialect,
): Edit[] | null {
  const { branch, isNegated, binding } = check;
  if (!check.isExclusive || !isInBlock(branch)) return null;
  const body = listStatements(field(branch, 'consequence'));
  const next = nextStatement(branch);
  const [guarded, fallback] = isNegated ? [next, body[0]] : [body[0], next];
  if (!guarded || !contains(guarded, command.call) || guarded.type === 'defer_statement') return null;
  const isSimple = body.length === 1 && !field(branch, 'alternative');
  const statement = guarded.text.replace(command.call.text, () => call);
  if (discardingStatement(command.call)?.id !== guarded.id) {
    const returnsReply = RETURNS_REPLY.test(guarded.text.replace(command.call.text, '@'));
    return isSimple && next && returnsReply && RETURNS_NOTHING.test(fallback?.text ?? '')
      ? [collapse(binding ?? branch, next, statement)]
      : null;
  }
  if (isSimple && !isNegated) return [collapse(binding ?? branch, branch, statement)];
  return testReplyInstead(check, guarded, (expected) => dialect.testReply(command, call, expected));
}

/** Replaces a run of statements by one, keeping their comments above it. */
function collapse(first: Syntax, last: Syntax, statement: string): Edit {
  const comments = first.tree.rootNode
    .descendantsOfType(COMMENTS)
    .filter(({ startIndex }) => startIndex > first.startIndex && startIndex < last.endIndex);
  const lines = [...comments.map(({ text }) => text.trimEnd()), statement];
  return {
    range: [first.startIndex, last.startIndex + last.text.trimEnd().length],
    text: lines.join(`\n${marginOf(first)}`),
  };
}

/** Keeps the `if`, with the atomic call as its condition. */
function testReplyInstead(
  { branch, condition, binding, isNegated }: OwnerCheck,
  guarded: Syntax,
  test: (expected: boolean) => string | null,
): Edit[] | null {
  const [body, otherwise] = [field(branch, 'consequence'), field(branch, 'alternative')];
  const leavesEmptyBody = !isNegated && listStatements(body).length === 1;
  const text = test(!isNegated && !leavesEmptyBody);
  if (text === null || (isNegated && otherwise)) return null;
  const start = (field(branch, 'initializer') ?? condition).startIndex;
  const edits: Edit[] = [
    ...(binding ? [removeStatement(binding)] : []),
    { range: [start, condition.endIndex], text },
  ];
  if (!leavesEmptyBody) return [...edits, removeStatement(guarded)];
  // `if (owned) { delete } else { … }` becomes `if (!released) { … }`.
  const elseBody = otherwise && (field(otherwise, 'body') ?? otherwise);
  if (!body || elseBody?.type !== 'block' || branch.descendantsOfType(COMMENTS).length > 0) return null;
  marginOf(guarded);
  return [...edits, { range: [body.startIndex, elseBody.startIndex], text: '' }];
}
