/** Changes the signature of lock helpers: a token parameter, or the token as the result. */
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../../support/types.js';
import { decline, Obstacle, type DraftEdit } from '../../plan/draft.js';
import { signaturesOf, type Signature } from '../../../semantic/contracts.js';
import { isOptional, parametersOf } from '../../../semantic/functions.js';
import { callersOf } from '../../../semantic/references.js';
import { isTypeScript, sourceOf } from '../../../semantic/sources.js';
import { ancestorsOf } from 'lockproof-engine/syntax';
import { append, insertAt, lines, prepend, replace, replaceRange, statementsIn } from '../text/edits.js';
import { WITH_TESTS } from '../../../semantic/reach.js';

type Declaration = FunctionNode | Signature;

/** The token is required, so it goes before the first parameter that a caller may leave out. */
export function tokenPosition(fn: FunctionNode): number {
  const parameters = parametersOf(fn);
  const optional = parameters.findIndex(isOptional);
  return Math.min(
    optional < 0 ? parameters.length : optional,
    ...callersOf(fn, WITH_TESTS).calls.map((call) => call.arguments.length),
  );
}

/** Adds the parameter to the function and to its declarations in interfaces. */
export function addParameter(fn: FunctionNode, name: string, isNullable: boolean): DraftEdit[] {
  const type = isNullable ? 'string | null' : 'string';
  const position = tokenPosition(fn) + fn.params.length - parametersOf(fn).length;
  return [fn, ...signaturesOf(fn)].flatMap((declaration) => {
    if (declaration.params.length < position) decline('callersToken', declaration);
    return [
      ...insertParameter(declaration, position, isTypeScript(declaration) ? `${name}: ${type}` : name),
      ...documentParameter(declaration, name, type, position),
    ];
  });
}

function insertParameter(fn: Declaration, position: number, parameter: string): DraftEdit[] {
  const source = sourceOf(fn);
  const [first] = fn.params;
  if (!first)
    return [
      insertAt(fn, source.text.indexOf('(', fn.typeParameters?.range[1] ?? fn.range[0]) + 1, parameter),
    ];
  const edit = insertIntoList(fn.params, position, parameter);
  return source.getTokenAfter(first)?.value === '=>'
    ? [prepend(first, '('), edit, append(first, ')')]
    : [edit];
}

export function addArgument(call: CallExpression, fn: FunctionNode, text: string): DraftEdit {
  if (call.arguments.some(({ type }) => type === 'SpreadElement')) decline('callersToken', call);
  return call.arguments.length > 0
    ? insertIntoList(call.arguments, tokenPosition(fn), text)
    : insertAt(call, call.range[1] - 1, text);
}

export function insertIntoList(items: readonly Node[], position: number, text: string): DraftEdit {
  const item = items[position] ?? items.at(-1);
  if (!item) throw new Obstacle('callersToken');
  const source = sourceOf(item);
  const separator = source.getTokenBefore(item)?.loc.end.line === item.loc.start.line ? ', ' : lines(',', '');
  if (
    source.getTokenBefore(source.getTokenBefore(item) ?? item)?.value.match(/^[(,]$/) &&
    source.getTokenBefore(item)?.value === '('
  )
    decline('callersToken', item);
  return position < items.length ? prepend(item, text + separator) : append(item, separator + text);
}

function docCommentOf(fn: Declaration): TSESTree.Comment | undefined {
  const declaration = [fn, ...ancestorsOf(fn)].find(
    ({ parent }) =>
      statementsIn(parent) ??
      /^(?:ClassBody|ObjectExpression|TSInterfaceBody|TSTypeLiteral)$/.test(parent?.type ?? ''),
  );
  return sourceOf(fn)
    .getCommentsBefore(declaration ?? fn)
    .at(-1);
}

function documentParameter(fn: Declaration, name: string, type: string, position: number): DraftEdit[] {
  const comment = docCommentOf(fn);
  const tag = [...(comment?.value ?? '').matchAll(/(\r?\n[ \t]*\* )@param (\{.*?\} )?\S+( -)?[^\r\n]*/g)][
    position - 1
  ];
  if (!comment || !tag) return [];
  const [whole, margin = '', typed, dash = ''] = tag;
  return [
    insertAt(
      fn,
      comment.range[0] + 2 + tag.index + whole.length,
      `${margin}@param ${typed ? `{${type}} ` : ''}${name}${dash} The token of this acquisition`,
    ),
  ];
}

/** Updates the declared and the documented result of a helper that returned a boolean. */
export const declareTokenResult = (fn: FunctionNode): DraftEdit[] =>
  [fn, ...signaturesOf(fn)].flatMap(retypeResult);

function retypeResult(fn: Declaration): DraftEdit[] {
  const comment = docCommentOf(fn);
  const start = comment?.value.search(/\breturns?\b/i) ?? -1;
  const words: Readonly<Record<string, string>> = {
    true: 'the token',
    false: 'null',
    boolean: 'string | null',
  };
  const doc =
    !comment || start < 0
      ? []
      : [...comment.value.slice(start).matchAll(/`?\b(true|false|boolean)\b`?/gi)].map(
          ({ 0: whole, 1: word = '', index }) => {
            const offset = comment.range[0] + 2 + start + index;
            return replaceRange(fn, [offset, offset + whole.length], words[word.toLowerCase()] ?? whole);
          },
        );
  return fn.returnType ? [...doc, replace(fn.returnType.typeAnnotation, 'Promise<string | null>')] : doc;
}
