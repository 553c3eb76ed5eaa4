/** Changes the signature of lock helpers: a token parameter, or the token as the result. */
import { classOf, functionName, propertyName } from '../../../../syntax/ast.js';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../../../types.js';
import { isPublished } from '../../../manifest.js';
import { Obstacle, type DraftEdit } from '../../../plan/draft.js';
import { isOptional, parametersOf } from '../flow/functions.js';
import { callersOf, findCallers } from '../flow/references.js';
import {
  ancestorsOf,
  decline,
  escapeRegExp,
  fileOf,
  includesTests,
  isTypeScript,
  nodesIn,
  openProgram,
  projectOf,
  searchFiles,
  sourceOf,
  spanOf,
} from '../flow/workspace.js';
import { append, insertAt, lines, prepend, replace, replaceRange, statementsIn } from '../text/edits.js';
import type { TokenPlan } from './token.js';

/** What follows a helper's name in a test that depends on its signature. */
const CALLED = /\(/;
const MOCKED = /['")\s]*\.(?:toHaveBeen\w+With|mockResolvedValue\w*\((?:true|false))/;

/** Declines unless every caller is known, and records those that cannot be changed along. */
export function openSignature(plan: TokenPlan, fn: FunctionNode): void {
  const { escape, isExported, calls } = findCallers(fn, true);
  const missed = calls.find((call) => !callersOf(fn).calls.includes(call));
  if (missed) decline('callersToken', missed);
  if (escape) throw new Obstacle('callersToken', escape);
  if (
    fn.generator ||
    hasOtherDeclaration(fn) ||
    sourceOf(fn).getScope(fn.body).set.get('arguments')?.references.length
  )
    decline('callersToken', fn);
  plan.signatures.push(spanOf(fn));
  if (!isExported) return;
  if (calls.length === 0 || isPublished(fileOf(fn).path))
    plan.caveats.push({ change: 'newSignature', at: spanOf(fn) });
  const project = projectOf(fn);
  const name = functionName(fn) ?? '';
  const called = includesTests(fn) ? '' : `|${CALLED.source}`;
  const usage = new RegExp(`\\b${escapeRegExp(name)}(?:${MOCKED.source}${called})`);
  for (const path of project
    .filesContaining(name)
    .filter((one) => project.isTest(one) && one !== fileOf(fn).path)) {
    const offset = project.textOf(path)?.search(usage) ?? -1;
    if (offset >= 0) plan.caveats.push({ change: 'testsSignature', at: { path, range: [offset, offset] } });
  }
}

/** Overloads, a declared function type, decorators and subclasses all repeat or depend on the signature. */
function hasOtherDeclaration(fn: FunctionNode): boolean {
  const { parent } = fn;
  if (parent.type === 'VariableDeclarator') return !!parent.id.typeAnnotation;
  if (parent.type === 'Property')
    return parent.parent.parent.type === 'VariableDeclarator' && !!parent.parent.parent.id.typeAnnotation;
  if (parent.type !== 'MethodDefinition')
    return sourceOf(fn)
      .getDeclaredVariables(fn)
      .some(({ defs }) => defs.length > 1);
  const namesakes = parent.parent.body.filter(
    (member) => 'key' in member && sourceOf(fn).getText(member.key) === functionName(fn),
  );
  return (
    namesakes.length > 1 ||
    parent.override ||
    isOverridden(parent) ||
    nodesIn(parent).some(({ type }) => type === 'Decorator')
  );
}

/** Heuristic: the class has a subclass, and some derived class has a member of the same name. */
function isOverridden(method: TSESTree.MethodDefinition): boolean {
  const [owner, name] = [classOf(method), propertyName(method) ?? ''];
  const filesWith = (text: string): string[] =>
    searchFiles(method, text).filter((path) => projectOf(method).textOf(path)?.includes(text));
  if (!owner?.id || filesWith(`extends ${owner.id.name}`).length === 0) return false;
  return filesWith(name)
    .flatMap((path) => openProgram(method, path) ?? [])
    .flatMap(nodesIn)
    .some(
      (node) =>
        node !== method &&
        node.parent?.type === 'ClassBody' &&
        node.parent.parent.superClass &&
        propertyName(node) === name,
    );
}

/** The token is required, so it goes before the first parameter that a caller may leave out. */
function tokenPosition(fn: FunctionNode): number {
  const parameters = parametersOf(fn);
  const optional = parameters.findIndex(isOptional);
  return Math.min(
    optional < 0 ? parameters.length : optional,
    ...callersOf(fn).calls.map((call) => call.arguments.length),
  );
}

export function addParameter(fn: FunctionNode, name: string, isNullable: boolean): DraftEdit[] {
  const type = isNullable ? 'string | null' : 'string';
  const parameter = isTypeScript(fn) ? `${name}: ${type}` : name;
  const source = sourceOf(fn);
  const [first] = fn.params;
  const position = tokenPosition(fn) + fn.params.length - parametersOf(fn).length;
  const doc = documentParameter(fn, name, type, position);
  if (!first)
    return [
      insertAt(fn, source.text.indexOf('(', fn.typeParameters?.range[1] ?? fn.range[0]) + 1, parameter),
      ...doc,
    ];
  const edit = insertIntoList(fn.params, position, parameter);
  return source.getTokenAfter(first)?.value === '=>'
    ? [prepend(first, '('), edit, append(first, ')'), ...doc]
    : [edit, ...doc];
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

function docCommentOf(fn: FunctionNode): TSESTree.Comment | undefined {
  const declaration = [fn, ...ancestorsOf(fn)].find(
    ({ parent }) => statementsIn(parent) ?? /^(?:ClassBody|ObjectExpression)$/.test(parent?.type ?? ''),
  );
  return sourceOf(fn)
    .getCommentsBefore(declaration ?? fn)
    .at(-1);
}

function documentParameter(fn: FunctionNode, name: string, type: string, position: number): DraftEdit[] {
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
export function declareTokenResult(fn: FunctionNode): DraftEdit[] {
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
