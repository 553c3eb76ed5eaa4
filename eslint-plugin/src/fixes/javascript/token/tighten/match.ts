/** Finds the code with which a helper does without a token: a default, the right side of `??`, and the branch with a blind command. */
import { contains, propertyName } from 'lockproof-engine/syntax';
import { familyOf } from '../../../../project/description/sites/callers.ts';
import { findCheckAround, type TokenCheck } from '../../../../project/description/uses/token-check.ts';
import { membersOf } from '../../../../semantic/syntax/ast.ts';
import type { Signature } from '../../../../semantic/types/contracts.ts';
import { parametersOf, patternOf } from '../../../../semantic/syntax/functions.ts';
import { defaultOf, inputOf, isSameInput, type Input } from '../../../../semantic/syntax/inputs.ts';
import { findTokenBranch } from '../../../../semantic/redis/optional-token.ts';
import { fileOf, isTypeScript, nodesIn, projectOf, sourceOf, textOf } from '../../../../semantic/sources.ts';
import { bindingOf, readsOf } from '../../../../semantic/syntax/variables.ts';
import type { Node, TSESTree } from '../../../../support/types.ts';
import { findOwnShape } from '../../../../project/description/shapes.ts';
import { annotatedTypeOf } from '../../text/parameters.ts';

export interface Tightening extends Input {
  /** The name of the parameter or option. */
  readonly name: string;
  readonly checks: readonly TokenCheck[];
  /** Each `token ?? old`. */
  readonly choices: readonly TSESTree.LogicalExpression[];
  readonly defaultValue: Node | null;
  /** The declarations that repeat the signature. */
  readonly signatures: readonly Signature[];
  /** For an option in TypeScript: the member of its type. */
  readonly member: Node | null;
}

/** Null if the input cannot become required, whatever its callers pass. */
export function matchTightening(input: Input): Tightening | null {
  const { fn, index, option } = input;
  const reads = listReads(input);
  const checks = reads.flatMap((read) => findCheckAround(read) ?? []).filter(choosesFallback);
  const isLive = (node: Node): boolean => !isInFallback(node, checks);
  const member = option !== null && isTypeScript(fn) ? findOwnMember(input) : null;
  // A helper may ignore the parameter to which some callers pass their token.
  const first = reads[0] ?? (option === null ? parametersOf(fn).map(patternOf)[index] : undefined);
  if (!first || member === undefined || checks.some(hidesOuterName)) return null;
  return {
    fn,
    index,
    option,
    name: propertyName(first) ?? '',
    checks: checks.filter(({ check }) => isLive(check)),
    choices: reads
      .flatMap((read) => {
        const { parent } = read;
        const isChoice = parent?.type === 'LogicalExpression' && parent.operator !== '&&';
        return isChoice && parent.left === read ? parent : [];
      })
      .filter(isLive),
    defaultValue: defaultOf(first),
    signatures: option === null ? familyOf(fn).signatures : [],
    member,
  };
}

export const isInFallback = (node: Node, checks: readonly TokenCheck[]): boolean =>
  checks.some(({ fallback }) => fallback.some((part) => contains(part, node)));

export const listReads = (input: Input): Node[] =>
  nodesIn(input.fn).filter((node) => {
    const variable = bindingOf(node);
    const isRead = variable ? readsOf(variable).includes(node) : node.type === 'MemberExpression';
    return isRead && isSameInput(input, inputOf(node));
  });

/** False for a validation such as `if (!token) throw …`, which stays. */
const choosesFallback = ({ check, fallback }: TokenCheck): boolean =>
  check.type === 'ConditionalExpression' || fallback.flatMap(nodesIn).some(findTokenBranch);

/** True if a name that leaves the kept block would meet another one. */
function hidesOuterName({ kept }: TokenCheck): boolean {
  if (kept?.type !== 'BlockStatement') return false;
  const { block, upper, variables } = sourceOf(kept).getScope(kept);
  const outer = [...(upper?.variables ?? []), ...(upper?.through.map(({ identifier }) => identifier) ?? [])];
  return block === kept && variables.some(({ name }) => outer.some((other) => other.name === name));
}

/** The option's member in the parameter's type. Undefined if other code may have that type too, and would lack the member. */
function findOwnMember({ fn, index, option }: Input): Node | undefined {
  const declared = annotatedTypeOf(patternOf(parametersOf(fn)[index] ?? fn));
  const name = declared?.type === 'TSTypeReference' ? textOf(declared.typeName) : null;
  const isShared =
    name !== null &&
    (nodesIn(sourceOf(fn).ast).filter((node) => node.type === 'Identifier' && node.name === name).length >
      2 ||
      projectOf(fn)
        .filesContaining(name)
        .some((path) => path !== fileOf(fn).path));
  const shape = isShared ? null : findOwnShape(declared);
  return (shape ? membersOf(shape) : []).find(
    (member) => member.type === 'TSPropertySignature' && propertyName(member.key) === option,
  );
}
