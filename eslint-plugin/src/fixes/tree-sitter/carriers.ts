/** The carriers `existing` and `local`: the token is available at each release already, or is a new local variable. */
import type { Node as Syntax } from 'web-tree-sitter';
import { closest, contains, field } from '../../frontends/syntax.ts';
import type { Caveat } from '../draft/index.ts';
import type { Edit } from '../result.ts';
import {
  assignedValue,
  binderOf,
  findDefinitions,
  findReferences,
  freeName,
  listVariables,
  soleDefinition,
} from './bindings.ts';
import type { Dialect, Writer } from './dialect.ts';
import { hasWord, insertBefore, replace } from './edits.ts';
import { isLockObjectField } from './field-carrier.ts';
import { commonStatement, enclosingFunction, inSameFunction, isPure, scopeOf, statementOf } from './nodes.ts';
import type { LockSyntax } from './uses.ts';
import { isReplaceable, isTokenPosition } from './values.ts';

interface TokenPlan {
  /** What the acquires store afterwards, and the releases and renewals compare; null if the value stays. */
  readonly stored: string | null;
  readonly edits: readonly Edit[];
  /** The functions that gain a parameter. */
  readonly signatures?: readonly Syntax[];
  readonly caveats?: readonly Caveat[];
}

export type CarrierStrategy = (lock: LockSyntax, dialect: Dialect, writer: Writer) => TokenPlan | null;

/** The stored value identifies the owner, so only the comparison moves into Redis. */
export const carryExisting: CarrierStrategy = (lock, dialect) => {
  const blind = lock.actions.filter(({ command }) => command);
  const { value } = lock;
  const unchecked = blind.filter(({ check }) => !check).map(({ call }) => call);
  if (!blind.every(({ check }) => !check || (isPure(check.owner) && dialect.isToken(check.owner))))
    return null;
  const plan: TokenPlan = { stored: null, edits: [] };
  if (unchecked.length === 0) return plan;
  if (!value || !dialect.lock.token.isOwn || !dialect.isToken(value)) return null;
  const acquires = lock.acquires.map(({ call }) => call);
  if (soleDefinition(value, [...acquires, ...unchecked]))
    return unchecked.every((call) => followsAcquire(call, acquires)) ? plan : null;
  return isLockObjectField(value, lock) ? { ...plan, caveats: [{ change: 'sameObject' }] } : null;
};

export const carryInVariable: CarrierStrategy = (lock, dialect, writer) => {
  const [acquires, actions] = [lock.acquires.map(({ call }) => call), lock.actions.map(({ call }) => call)];
  const start = findDeclarationPoint(acquires, actions);
  if (!start) return null;
  const { value } = lock;
  const definition = value && soleDefinition(value, [...acquires, ...actions]);
  const isOfRequest =
    definition &&
    enclosingFunction(start) &&
    inSameFunction(definition, start) &&
    !outlivesIteration(definition, start);
  const initial = isOfRequest && assignedValue(definition);
  const isTokenUse = (each: Syntax): boolean => each.id === definition?.id || isTokenPosition(each, lock);
  if (
    initial &&
    isReplaceable(initial, dialect) &&
    findReferences(value.text, scopeOf(value)).every(isTokenUse)
  )
    return { stored: value.text, edits: [replace(initial, writer.newToken(initial))] };
  const stored = freeName(dialect.tokenNames, [scopeOf(start)]);
  return {
    stored,
    edits: [insertBefore(start, dialect.declareToken(stored, writer.newToken(start), start))],
  };
};

/** The statement before which a variable is new for each request and in scope at all calls. */
export function findDeclarationPoint(acquires: readonly Syntax[], actions: readonly Syntax[]): Syntax | null {
  const [first, ...others] = [...acquires, ...actions].sort((a, b) => a.startIndex - b.startIndex);
  if (!first || actions.length === 0 || !actions.every((action) => followsAcquire(action, acquires)))
    return null;
  const start = commonStatement(first, others);
  // A Python closure sees the variable's latest value, which the next iteration replaces.
  const isInClosure = (action: Syntax): boolean =>
    !inSameFunction(action, start) && !!closest(action, ['function_definition', 'lambda']);
  const bindsLate = closest(start, LOOPS) !== null && actions.some(isInClosure);
  return !bindsLate && acquires.every((acquire) => inSameFunction(acquire, start)) ? start : null;
}

const LOOPS = ['do_statement', 'enhanced_for_statement', 'for_statement', 'while_statement'];

/** True if a loop around the critical section would reuse the variable for each acquisition. */
function outlivesIteration(definition: Syntax, start: Syntax): boolean {
  const loop = closest(start, LOOPS);
  return !!loop && !contains(loop, definition);
}

/** False if the action can run without this call having tried to acquire: it would then release an earlier call's lock. */
const followsAcquire = (action: Syntax, acquires: readonly Syntax[]): boolean =>
  acquires.some(
    (acquire) =>
      acquire.endIndex <= action.startIndex &&
      (!isConditional(acquire, action) || testsReplyOf(action, acquire)),
  );

const BRANCH =
  /_case$|^(?:case_clause|switch_block|ternary_expression|conditional_expression|except_clause|catch_clause)$/;

function isConditional(node: Syntax, action: Syntax): boolean {
  const { parent } = node;
  if (!parent || contains(node, action)) return false;
  if (BRANCH.test(node.type)) return true;
  const isShortCircuit = /^(?:&&|\|\||and|or)$/.test(field(parent, 'operator')?.text ?? '');
  const optional = ['consequence', 'alternative', ...(isShortCircuit ? ['right'] : [])].flatMap((name) =>
    parent.childrenForFieldName(name),
  );
  return optional.some(({ id }) => id === node.id) || isConditional(parent, action);
}

/** `if acquired: release()`, where only the acquire sets the flag. */
function testsReplyOf(action: Syntax, acquire: Syntax): boolean {
  const flag = listVariables(statementOf(acquire)).find(binderOf);
  const branch = closest(action, ['if_statement']);
  if (!flag || !branch) return false;
  const startsFalse = findDefinitions(flag.text, scopeOf(flag)).every(
    (each) => each.id === flag.id || /^(?:false|none|null)$/i.test(assignedValue(each)?.text ?? ''),
  );
  const condition = field(branch, 'condition')?.text ?? '';
  const requiresFlag = hasWord(condition, flag.text) && !/\bor\b|\|\|/.test(condition);
  return startsFalse && (requiresFlag || testsReplyOf(branch, acquire));
}
