/**
 * Whether a general wrapper is transparent: its run only builds the key, gets the client, sends its one command, logs, and converts
 * the reply. A lock then loses nothing by calling a copy of it, or the client.
 */
import { outlineScript } from 'lockproof-engine/lua';
import { ancestorsOf, contains, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { isPrivate } from '../private-members.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { listEffects } from '../../../semantic/effects/index.ts';
import { findStringArgument, isSkipped } from '../../../semantic/flow/string-argument.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { referencesTo } from '../../../semantic/resolution/references.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import {
  commandAt,
  commandsIn,
  fileOf,
  isTypeScript,
  nodesIn,
  nodesOfType,
  searchPrograms,
} from '../../../semantic/sources.ts';
import { calleeName, isClass, membersOf } from '../../../semantic/syntax/ast.ts';
import { asParameter, isInvocation, parametersOf } from '../../../semantic/syntax/functions.ts';
import { bindingOf, writesOf } from '../../../semantic/syntax/variables.ts';
import {
  methodsNamed,
  nameOfType,
  ownerOf,
  subtypesOf,
  supertypesOf,
} from '../../../semantic/types/contracts.ts';
import { acceptsString } from '../../../semantic/types/infer.ts';
import { closureOf } from '../../../support/groups.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { wrapperAround } from '../uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../uses/index.ts';
import { describeCommand, scriptTextOf } from '../uses/roles.ts';
import { listDecorators } from './dispatch.ts';
import { changesOnlyMemory, isInBranchForMemory } from './memory-branches.ts';
import type { Objection } from './objection.ts';

/** One function between a use and its command. */
export interface Layer {
  readonly call: CallExpression;
  readonly fn: FunctionNode;
  /** Its command, or its call of the next layer. */
  readonly sent: Node;
}

/** Innermost first. */
export const listLayers = ({ command, wrappers }: JavaScriptUse): Layer[] =>
  wrappers.flatMap((call, index) => {
    const sent = wrappers[index - 1] ?? command.call;
    const fn = wrapperAround(sent, command);
    return fn && call.type === 'CallExpression' ? { call, fn, sent } : [];
  });

/** Built-in functions, and methods of strings, lists and promises, that change nothing but their own result. */
const BUILT_IN =
  /^(?:Array|Boolean|Date|JSON|Math|Number|Promise|Set|String|performance)(?:\.|$)|^(?:set|clear)Timeout$/;
const READS_LIST =
  /^(?:catch|concat|every|filter|finally|flat|flatMap|includes|join|map|reduce|some|startsWith|then)$/;

/**
 * The calls and writes of a wrapper besides those of a transparent one.
 * @param isCopied true if the new code repeats the wrapper's steps. A bypass repeats only the expression of its client.
 */
export function listOtherEffects({ fn, sent }: Pick<Layer, 'fn' | 'sent'>, isCopied: boolean): Objection[] {
  const isLocal = (node: Node): boolean => {
    const declared = bindingOf(node)?.identifiers[0];
    return !!declared && contains(fn, declared);
  };
  const operands = closureOf<Node>([sent], (node) =>
    nodesIn(node).flatMap((name) => {
      const variable = isLocal(name) ? bindingOf(name) : null;
      return variable ? writesOf(variable).flatMap(({ writeExpr }) => writeExpr ?? []) : [];
    }),
  );
  const callback = commandAt(sent)?.callback;
  const key = commandAt(sent)?.keys.map(findStringArgument)[0];
  const isPartOfSending = (effect: Node): boolean => {
    if (effect.type === 'AssignmentExpression') return isLocal(effect.left);
    if (effect.type === 'UpdateExpression') return isLocal(effect.argument);
    if (!isInvocation(effect)) return false;
    const isOperand =
      operands.some((one) => contains(one, effect)) && !(callback && contains(callback, effect));
    // A pool, a retry or a deadline gets the command, or its promise.
    const runsCommand =
      contains(effect, sent) || effect.arguments.some((one) => bindingOf(one) && getsReply(one, sent));
    return isOperand || runsCommand || isBuiltIn(effect, fn) || onlyConnectsOrReports(effect);
  };
  return listEffects(fn.body)
    .filter((effect) => !(key && isSkipped(effect, key)))
    .filter((effect) =>
      isCopied ? !isPartOfSending(effect) : !isInvocation(effect) || !contains(sent, effect),
    )
    .map((at) => ({ at, name: functionName(fn) }));
}

function getsReply(name: Node, sent: Node): boolean {
  const variable = bindingOf(name);
  return !!variable && writesOf(variable).some(({ writeExpr }) => !!writeExpr && contains(writeExpr, sent));
}

/** The `resolve` of a new promise counts too. */
function isBuiltIn(call: Node & { callee: Node }, wrapper: FunctionNode): boolean {
  const owner = asParameter(call.callee)?.fn;
  return (
    BUILT_IN.test(qualifiedNameOf(call.callee) ?? '') ||
    (!!owner && owner !== wrapper && owner.parent.type === 'NewExpression') ||
    (call.type === 'CallExpression' && READS_LIST.test(calleeName(call) ?? '') && !!targetsOf(call).gap)
  );
}

/** True for `await this.connect()`, `if (!isReady())` and `catch (error) { report(error) }`. Only the last may know the key. */
function onlyConnectsOrReports(call: Node): boolean {
  if (call.type !== 'CallExpression' || commandAt(call)) return false;
  const handler = ancestorsOf(call).find((node) => node.type === 'CatchClause');
  const error = handler?.param && bindingOf(handler.param);
  if (error) return call.arguments.flatMap(nodesIn).some((node) => bindingOf(node) === error);
  const isCalledForEffect = replyNode(call) === call && call.parent.type === 'ExpressionStatement';
  return call.arguments.length === 0 && !isCalledForEffect;
}

/**
 * Objects unless a function that a fix calls in the place of a new copy is what that copy would be: a transparent wrapper that lets
 * Redis compare a parameter.
 */
export function listLookAlike(fn: Node, { role }: JavaScriptUse): Objection[] {
  if (!isFunction(fn)) return [{ at: fn, name: propertyName(fn) }];
  if (changesOnlyMemory(fn) && role === 'release') return [];
  const name = functionName(fn);
  const isToken = (node: Node | null | undefined): boolean => {
    const parameter = node && asParameter(node);
    const declared = parameter?.fn === fn && parameter.index > 0 && parametersOf(fn)[parameter.index];
    return !!declared && acceptsString(declared);
  };
  const compares = commandsIn(fn).flatMap((command) => {
    const described = describeCommand(command, command.call, command.keys[0] ?? command.call);
    const script = command.op === 'script' ? scriptTextOf(command) : null;
    // A script that reads a hash, or sends a further command, is there for something else.
    const isPlain =
      script === null || (outlineScript(script)?.commands.length === 2 && /['"]get['"]/i.test(script));
    return isPlain && described.role === role && described.isAtomic && isToken(described.value)
      ? command.call
      : [];
  });
  const forwards = nodesOfType(fn.body, 'CallExpression').filter(
    (call) => !!calleeName(call)?.endsWith(OWNER_SUFFIX) && call.arguments.some(isToken),
  );
  const [sent] = [...compares, ...forwards];
  const owner = ownerOf(fn);
  const isOverridden = !!owner && subtypesOf(owner).some((type) => methodsNamed(type, name).length > 0);
  const isCopy =
    !!sent &&
    !isOverridden &&
    listDecorators(fn).length === 0 &&
    listOtherEffects({ fn, sent }, true).every(({ at }) => isInBranchForMemory(at, sent));
  return isCopy ? [] : [{ at: fn, name }];
}

/** The methods with the name of a wrapper's copy in the classes above and below its own. One of the two would override the other. */
export function listNamesakesOfCopy({ fn }: Layer): Objection[] {
  const [owner, name] = [ownerOf(fn), `${functionName(fn) ?? ''}${OWNER_SUFFIX}`];
  const relatives =
    owner && methodsNamed(owner, name).length === 0 ? [...supertypesOf(owner), ...subtypesOf(owner)] : [];
  return relatives.flatMap((type) => methodsNamed(type, name)).map((at) => ({ at, name }));
}

const isHidden = (member: Node): boolean =>
  isPrivate(member) || ('accessibility' in member && member.accessibility === 'protected');

/**
 * The other objects and classes that have all methods of a type. TypeScript lets them stand for it without naming it, until it gains a
 * member. A class with a private member has no such implementers.
 * @param gaining the classes, literals and interface bodies that all get the member
 */
export function listImplementers(gaining: readonly Node[]): Objection[] {
  return gaining.filter(isTypeScript).flatMap((type) => {
    const members = listMembers(type);
    const parameters = members.flatMap((member) => nodesOfType(member, 'TSParameterProperty'));
    if ([...members, ...parameters].some(isHidden)) return [];
    const names = members
      .flatMap((member) =>
        ('optional' in member && member.optional) || ('static' in member && member.static)
          ? []
          : (propertyName('key' in member ? member.key : member) ?? []),
      )
      .filter((name) => name !== 'constructor');
    const [rarest] = names.toSorted((a, b) => b.length - a.length);
    const hasAll = (other: Node): boolean => {
      const family = [other, ...supertypesOf(other).filter(isClass)];
      const own = family
        .flatMap(listMembers)
        .map((member) => propertyName('key' in member ? member.key : member));
      const spread = listMembers(other).flatMap((member) =>
        member.type === 'SpreadElement' ? valuesOf(member.argument).flatMap(({ node }) => node ?? []) : [],
      );
      const has = (name: string): boolean =>
        own.includes(name) || spread.flatMap(listMembers).some((member) => propertyName(member) === name);
      return ![...family, ...spread].some((one) => gaining.includes(one)) && names.every(has);
    };
    return (rarest ? searchPrograms(type, rarest) : [])
      .filter(isTypeScript)
      .flatMap(nodesIn)
      .filter((node) => isClass(node) || node.type === 'ObjectExpression')
      .flatMap((node) => [node, ...listSpreading(node, rarest)])
      .filter(hasAll)
      .map((at) => ({ at, name: nameOfType(type) }));
  });
}

/** The literals of other files that get a member by spreading this one, and so need not spell its name. */
const listSpreading = (literal: Node, name: string | undefined): Node[] =>
  literal.type === 'ObjectExpression' && literal.properties.some((member) => propertyName(member) === name)
    ? referencesTo(literal).flatMap(({ parent }) =>
        parent?.type === 'SpreadElement' && fileOf(parent) !== fileOf(literal) ? parent.parent : [],
      )
    : [];

function listMembers(type: Node): readonly Node[] {
  if (isClass(type)) return type.body.body;
  if (type.type === 'ObjectExpression') return type.properties;
  return type.type === 'TSInterfaceBody' || type.type === 'TSTypeLiteral' ? membersOf(type) : [];
}
