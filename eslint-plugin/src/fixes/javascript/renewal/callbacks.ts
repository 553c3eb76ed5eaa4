/** Where the work is a callback, as in `exclusively(key, async () => { … })`, its writes are in the callers. They get the lease. */
import { isFunction } from 'lockproof-engine/syntax';
import { functionOf, unwrap } from '../../../semantic/ast.js';
import { targetOf } from '../../../semantic/definitions.js';
import { asParameter, invocationOf, parametersOf, patternOf } from '../../../semantic/functions.js';
import { callersOf } from '../../../semantic/references.js';
import { isTypeScript, nodesIn } from '../../../semantic/sources.js';
import { readsOf } from '../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { familyOf, rivalsOf } from '../lock/route/callers.js';
import { findOtherDeclaration } from '../lock/route/signature-users.js';
import { insertAt } from '../text/edits.js';
import type { Names } from '../text/names.js';
import { checkBeforeWrites } from './checks.js';
import { replaceParameters } from './helper-signature.js';
import type { RenewingLease } from './section.js';

/** Empty if no callback needs a check, it may outlast the lease, or one might mistake the lease for an argument of its own. */
export function passLeaseToCallbacks(names: Names, lease: RenewingLease): DraftEdit[] {
  const [call, another] = lease.work
    .flatMap(nodesIn)
    .filter((node) => node.type === 'CallExpression')
    .filter(({ callee }) => asParameter(callee)?.fn === functionOf(lease.acquire ?? callee));
  const parameter =
    call &&
    !another &&
    call.arguments.length === 0 &&
    call.parent.type === 'AwaitExpression' &&
    lease.isHeldAt(call)
      ? asParameter(call.callee)
      : null;
  if (!call || !parameter || !readsOf(parameter.variable).every((read) => invocationOf(read) === call))
    return [];
  const { calls, escape } = callersOf(parameter.fn);
  const callbacks = calls.flatMap(({ arguments: args }) => args[parameter.index] ?? []);
  if (escape || !callbacks.every((callback) => targetOf(callback)?.params.length === 0)) return [];
  if (
    isDeclaredAgain(
      parameter.fn,
      calls.filter((one) => one.type === 'CallExpression'),
    )
  )
    return [];
  const checks = callbacks
    .map(unwrap)
    .filter(isFunction)
    .flatMap((callback) => checkCallback(names, callback));
  const declared =
    checks.length > 0 && declareArgument(names, parametersOf(parameter.fn)[parameter.index], call);
  return declared ? [...declared, insertAt(call, call.range[1] - 1, lease.name), ...checks] : [];
}

/** A type or an overload would still promise the callbacks no lease, and another implementation would pass them none. */
const isDeclaredAgain = (helper: FunctionNode, calls: readonly CallExpression[]): boolean =>
  familyOf(helper).signatures.length > 0 ||
  !!findOtherDeclaration(helper) ||
  rivalsOf(helper, calls).length > 0;

function checkCallback(names: Names, callback: FunctionNode): DraftEdit[] {
  const name = names.declare(callback, 'lease', 'lockLease');
  const checks = checkBeforeWrites(
    {
      acquire: null,
      name,
      work: [callback.body],
      isHeldAt: () => true,
      reachesCallbacks: true,
    },
    '',
    names,
  );
  return checks.length > 0 ? [replaceParameters(callback, [name]), ...checks] : [];
}

/** Turns `work: () => Promise<T>` into `work: (lease: LockLease) => Promise<T>`. Null for a type that is declared elsewhere. */
function declareArgument(names: Names, parameter: Node | undefined, at: CallExpression): DraftEdit[] | null {
  const name = parameter && patternOf(parameter);
  const type = name?.type === 'Identifier' ? name.typeAnnotation?.typeAnnotation : undefined;
  if (!type) return isTypeScript(at) ? null : [];
  return type.type === 'TSFunctionType' && type.params.length === 0 && !type.typeParameters
    ? [insertAt(type, type.range[0] + 1, `lease: ${names.import(at, 'LockLease')}`)]
    : null;
}
