/** Removes the parameters that a helper's new body no longer reads, and writes its calls to match. */
import { contains } from 'lockproof-engine/syntax';
import { parametersOf, patternOf } from '../../../semantic/functions.js';
import { sourceOf, textOf } from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { familyOf, type Search } from '../lock/route/callers.js';
import { checkSignature } from '../lock/route/signature-users.js';
import type { TokenPlan } from '../lock/token.js';
import { docCommentOf } from '../text/comments.js';
import { isReadAgain, isRemovedBy, withoutDeadCode } from '../text/dead-code.js';
import { isPure } from '../text/purity.js';
import { formatCall, replaceRange } from '../text/edits.js';

export interface HelperSignature {
  /** `lease` is the argument for the new parameter, and `callee` replaces the call's own. */
  readonly writeCall: (
    call: CallExpression,
    changes?: { lease?: string; callee?: string | undefined },
  ) => string;
  readonly listDropped: (call: CallExpression) => Node[];
}

/** Declines unless all callers of a helper are known, and no type declares it a second time. */
export function assertChangeable(plan: TokenPlan, search: Search, fn: FunctionNode): void {
  const [declared] = familyOf(fn).signatures;
  if (declared) decline('declaredByType', declared);
  checkSignature(plan, search, { fn, position: null, together: [fn], changesAlike: () => false });
}

/**
 * Adds the edits of the body and of the signature to the plan.
 * @param lease the new first parameter. Without one, the helper's result becomes a lease, unless `keepsResult`.
 */
export function reviseSignature(
  plan: TokenPlan,
  fn: FunctionNode,
  edits: readonly DraftEdit[],
  replaced: readonly Node[],
  lease: { readonly name: string; readonly type: string } | null,
  keepsResult = false,
): HelperSignature {
  const parameters = parametersOf(fn);
  if (parameters.length < fn.params.length || parameters.some(({ type }) => type === 'RestElement'))
    decline('fixedSignature', fn);
  const cleaned = withoutDeadCode(edits, replaced);
  const dead = parameters.filter((parameter) => {
    const reads = sourceOf(fn)
      .getDeclaredVariables(fn)
      .filter(({ identifiers }) => identifiers.some((name) => contains(parameter, name)))
      .flatMap(readsOf);
    return (
      reads.length > 0 &&
      isPure(parameter) &&
      reads.every((read) => isRemovedBy(cleaned, read) && !isReadAgain(edits, read))
    );
  });
  const isDropped = (_: Node, index: number): boolean => dead.some((one) => one === parameters[index]);
  const kept = parameters.filter((parameter) => !dead.includes(parameter)).map(textOf);
  plan.edits.push(...edits, ...reviseDocComment(fn, dead, lease?.name ?? null, keepsResult));
  plan.replaced.push(...replaced, ...dead);
  if (lease || dead.length > 0)
    plan.edits.push(replaceParameters(fn, lease ? [lease.name + lease.type, ...kept] : kept));
  return {
    listDropped: (call) => call.arguments.filter(isDropped),
    writeCall(call, { lease: argument, callee: name = textOf(call.callee) } = {}) {
      const obstacle = call.arguments.find(
        (one, index) => one.type === 'SpreadElement' || (isDropped(one, index) && !isPure(one)),
      );
      if (obstacle) decline('sideEffect', obstacle);
      if (!lease && dead.length === 0 && name === textOf(call.callee)) return textOf(call);
      const args = call.arguments.filter((one, index) => !isDropped(one, index)).map(textOf);
      const callee = name + (call.typeArguments ? textOf(call.typeArguments) : '');
      return formatCall(call, 'const lease = await ', callee, argument ? [argument, ...args] : args);
    },
  };
}

export function replaceParameters(fn: FunctionNode, parameters: readonly string[]): DraftEdit {
  const source = sourceOf(fn);
  const [first] = fn.params;
  if (first && source.getTokenAfter(first)?.value === '=>')
    return replaceRange(fn, first.range, `(${parameters.join(', ')})`);
  const close = source.getTokenBefore(fn.returnType ?? fn.body, ({ value }) => value === ')');
  const open = close && source.getTokenBefore(first ?? close, ({ value }) => value === '(');
  if (!close || !open || source.getTokenBefore(fn.body)?.value === '(') decline('fixedSignature', fn);
  return replaceRange(fn, [open.range[1], close.range[0]], parameters.join(', '));
}

/** Drops the tags of the removed parameters, and describes the lease. */
function reviseDocComment(
  fn: FunctionNode,
  dead: readonly Node[],
  lease: string | null,
  keepsResult: boolean,
): DraftEdit[] {
  const comment = docCommentOf(fn);
  const names = dead.map((parameter) => bindingOf(patternOf(parameter))?.name);
  const tags = [
    ...(comment?.value ?? '').matchAll(
      /(\r?\n[ \t]*\* )@(?:returns?|param (?:\{.*?\} )?\[?([\w$]+))[^\r\n]*/g,
    ),
  ];
  const firstParameter = tags.find(([, , name]) => name);
  return tags.flatMap((tag) => {
    const [whole, margin = '', name] = tag;
    const start = (comment?.range[0] ?? 0) + 2 + tag.index;
    const added =
      lease && tag === firstParameter ? `${margin}@param ${lease} The lease that the acquire returned` : '';
    const own = name
      ? names.includes(name)
        ? ''
        : whole
      : lease || keepsResult
        ? whole
        : `${margin}@returns The lease, if the lock was acquired`;
    return added + own === whole ? [] : replaceRange(fn, [start, start + whole.length], added + own);
  });
}
