/** Adds a parameter to a function or to a declaration of it, or makes one required. */
import type { Signature } from '../../../semantic/types/contracts.ts';
import { parametersOf, patternOf } from '../../../semantic/syntax/functions.ts';
import { isTypeScript, sourceOf } from '../../../semantic/sources.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { docCommentOf, documentAsRequired } from './comments.ts';
import { append, insertAt, insertIntoList, prepend, replaceRange } from './edits.ts';

export type Declaration = FunctionNode | Signature;

/** @param position an index into `params`, which include TypeScript's `this` */
export function insertParameter(
  fn: Declaration,
  parameter: string,
  position = fn.params.length,
): DraftEdit[] {
  const source = sourceOf(fn);
  const [first] = fn.params;
  if (!first) {
    const start = fn.typeParameters?.range[1] ?? fn.range[0];
    let open = source.getFirstToken(fn);
    while (open && (open.value !== '(' || open.range[0] < start)) open = source.getTokenAfter(open);
    return [insertAt(fn, open?.range[1] ?? start, parameter)];
  }
  const edit = insertIntoList(fn.params, position, parameter);
  return source.getTokenAfter(first)?.value === '=>'
    ? [prepend(first, '('), edit, append(first, ')')]
    : [edit];
}

const DESCRIPTIONS = {
  owner: { en: 'The owner that holds the lock', zh: '锁的持有者' },
  token: { en: 'The token of this acquisition', zh: '本次加锁的令牌' },
};

const listParameterTags = (fn: Declaration): RegExpExecArray[] => [
  ...(docCommentOf(fn)?.value ?? '').matchAll(/(\r?\n[ \t]*\* )@param (\{.*?\} )?\S+( -)?[^\r\n]*/g),
];

export function documentParameter(
  fn: Declaration,
  name: string,
  { type, position, holds }: { type: string; position: number; holds: keyof typeof DESCRIPTIONS },
): DraftEdit[] {
  const comment = docCommentOf(fn);
  const tag = listParameterTags(fn)[position - 1];
  if (!comment || !tag) return [];
  const [whole, margin = '', typed, dash = ''] = tag;
  return [
    insertAt(
      fn,
      comment.range[0] + 2 + tag.index + whole.length,
      `${margin}@param ${typed ? `{${type}} ` : ''}${name}${dash} ${DESCRIPTIONS[holds][/\p{Script=Han}/u.test(comment.value) ? 'zh' : 'en']}`,
    ),
  ];
}

/** Moves the `@param` line of a parameter that is required from now on. */
export function moveParameterTag(fn: Declaration, name: string, from: number, to: number): DraftEdit[] {
  const [comment, tags] = [docCommentOf(fn), listParameterTags(fn)];
  const [next, own] = [tags[to], tags[from]];
  if (!comment || !next || !own || tags.length !== fn.params.length) return documentAsRequired(fn, name);
  const start = comment.range[0] + '/*'.length;
  return [
    insertAt(fn, start + next.index, own[0].replace(`[${name}]`, name)),
    replaceRange(fn, [start + own.index, start + own.index + own[0].length], ''),
  ];
}

/**
 * Removes a parameter's default or its `?`.
 * @param position that among the arguments
 */
export function requireParameter(fn: Declaration, position: number): DraftEdit[] {
  const parameter = parametersOf(fn)[position];
  if (!parameter) return [];
  const name = patternOf(parameter);
  // The default was all that told TypeScript the type.
  const losesType =
    isTypeScript(fn) && name !== parameter && name.type === 'Identifier' && !name.typeAnnotation;
  return [
    ...allowRequiredAt(fn, position),
    ...removeQuestionMark(parameter),
    ...removeDefault(parameter, losesType ? ': string' : ''),
  ];
}

/** TypeScript allows no required parameter after one with `?`, so an earlier `ttl?: number` becomes `ttl: number | undefined`. */
export const allowRequiredAt = (fn: Declaration, position: number): DraftEdit[] =>
  parametersOf(fn)
    .slice(0, position)
    .flatMap((parameter) => {
      const edits = removeQuestionMark(parameter);
      const type = edits.length > 0 ? annotatedTypeOf(parameter) : undefined;
      if (!type || allowsUndefined(type)) return edits;
      return type.type === 'TSFunctionType'
        ? [...edits, prepend(type, '('), append(type, ') | undefined')]
        : [...edits, append(type, ' | undefined')];
    });

export const annotatedTypeOf = (declared: Node): Node | undefined =>
  'typeAnnotation' in declared && declared.typeAnnotation?.type === 'TSTypeAnnotation'
    ? declared.typeAnnotation.typeAnnotation
    : undefined;

const allowsUndefined = (type: Node): boolean =>
  type.type === 'TSUnionType'
    ? type.types.some(allowsUndefined)
    : type.type === 'TSUndefinedKeyword' || type.type === 'TSAnyKeyword' || type.type === 'TSUnknownKeyword';

/** @param declared a parameter, or a member of a type */
export function removeQuestionMark(declared: Node): DraftEdit[] {
  if (!('optional' in declared && declared.optional)) return [];
  const colon = annotatedTypeOf(declared)?.parent;
  const mark = colon ? sourceOf(declared).getTokenBefore(colon) : sourceOf(declared).getLastToken(declared);
  return mark ? [replaceRange(declared, mark.range, '')] : [];
}

/** @param code takes the place of the default */
export const removeDefault = (pattern: Node, code = ''): DraftEdit[] =>
  pattern.type === 'AssignmentPattern'
    ? [replaceRange(pattern, [pattern.left.range[1], pattern.range[1]], code)]
    : [];
