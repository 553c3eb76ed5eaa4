/** Uses the prescan to tell the interpreter which functions, files and branches are worth executing. */
import { writesOnlyLocals } from '../interpreter/call-budget.ts';
import { callValue, listCaptured } from '../interpreter/calls.ts';
import { constructedIn, identifiersIn } from '../interpreter/facts.ts';
import { propertyOf } from '../interpreter/members.ts';
import type { Module } from '../interpreter/module.ts';
import type { ExternalCall, Externals } from '../interpreter/run.ts';
import type { Scope } from '../interpreter/scope.ts';
import { serviceOf } from '../interpreter/services.ts';
import {
  hasFresh,
  partsOf,
  somePart,
  type Class,
  type Function,
  type Instance,
  type Value,
} from '../interpreter/values.ts';
import { hasLockWord, isLockKeyPart, isLockName, isOwnerName } from '../knowledge/vocabulary.ts';
import { Environment } from '../models/index.ts';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.ts';
import { createsClientIn, exportsClient, importsClient, isClientStub } from '../models/redis/packages.ts';
import { mayReadScriptFile } from '../models/redis/script-files.ts';
import type { Command } from '../models/redis/server.ts';
import {
  calledName,
  contains,
  endsWithThrow,
  functionName,
  isFunction,
  nodesBetween,
  nodesWithin,
  outermostFunction,
  unwrapExpression,
  type FunctionNode,
  type Node,
  type Program,
} from '../syntax.ts';
import { callStack } from './call-stack.ts';
import { singletonAt } from './inner-entries.ts';
import { callKeyBuilder } from './key-builders.ts';
import { isLockCandidate } from './path.ts';
import type { Plan } from './plan.ts';
import { isConstant } from './prescan/constant-exports.ts';
import type { Prescan } from './prescan/index.ts';
import { mayBuildKey, mayFeedKey } from './prescan/key-builders.ts';
import { passesGlobFor, sendsScan } from './prescan/purges.ts';
import { scanOf } from './prescan/scanned-files.ts';
import { mayGenerateToken, mayReturnToken } from './prescan/token-sources.ts';
import type { ProjectReceiver } from './receivers.ts';
import { haveSameClass } from './returned.ts';
import type { AnalysisContext, OpaqueCall } from './trace.ts';

export class GuidedEnvironment extends Environment implements Externals {
  readonly opaqueCalls: OpaqueCall[] = [];
  private readonly context: AnalysisContext;
  private readonly plan: Plan;

  constructor(context: AnalysisContext, plan: Plan) {
    super(plan, context, (program) => scanOf({ files: context.files, program }).scripts);
    this.context = context;
    this.plan = plan;
  }

  override call(call: ExternalCall): Value | undefined {
    const key = callKeyBuilder(call, this.context);
    if (key) return key;
    const { callee, name, site, scope } = call;
    const mayBeLockCall =
      callee.kind === 'unknown' &&
      site.type === 'CallExpression' &&
      scanOf(scope.activation.module).relevantCalls.has(site) &&
      calledName(site) === name;
    if (!mayBeLockCall) return this.callModel(call) ?? this.callRecipientOfToken(call);
    const method = unwrapExpression(site.callee);
    if (this.context.receivers.isInMemory(method, name)) return undefined;
    const result = this.callResolvedReceiver(call, method);
    if (!result) this.context.receivers.unresolved.add(method);
    return result ?? this.callModel(call) ?? this.callRecipientOfToken(call);
  }

  /** Sends a lock operation on an unknown receiver, or an unknown method of an object, to the class or library that stands behind it. */
  private callResolvedReceiver(call: ExternalCall, method: Node): Value | undefined {
    const { self, callee, name, args, site, scope } = call;
    if (method.type !== 'MemberExpression' || (self?.kind !== 'unknown' && self?.kind !== 'object'))
      return undefined;
    const { module } = scope.activation;
    const isImported = self.kind === 'unknown' && self.module !== null;
    const receiver = this.context.receivers.find(module, method.object, name, isImported);
    if (!receiver) return undefined;
    if ('library' in receiver) {
      if (self.kind !== 'unknown' || callee.kind !== 'unknown') return undefined;
      const typed = { module: receiver.library };
      return this.callModel({ ...call, self: { ...self, ...typed }, callee: { ...callee, ...typed } });
    }
    const service = this.openService(receiver, scope);
    if (!service) return undefined;
    const found = propertyOf(service, name, scope);
    if (found.kind !== 'function') return undefined;
    if (self.kind === 'object') narrowTo(service, self);
    // A method that was mixed into a known object runs on that object.
    return callValue(found, self.kind === 'object' ? self : service, args, site, scope);
  }

  /** Follows `context.startHeartbeat(key, token)` to the project's method. Its name says nothing, but it gets the token of a held lock. */
  private callRecipientOfToken(call: ExternalCall): Value | undefined {
    const { self, name, args, site, scope } = call;
    const method = site.type === 'CallExpression' ? unwrapExpression(site.callee) : null;
    if (method?.type !== 'MemberExpression' || self?.kind !== 'unknown') return undefined;
    const isToken = ({ id }: Value): boolean =>
      this.server.keyStates.some(
        (held) => held.value.id === id && hasFresh(held.value) && isLockCandidate(held),
      );
    if (this.context.hasThreads || !args.some((arg) => somePart(arg, isToken, partsOf))) return undefined;
    const receiver = this.context.receivers.findRecipient(scope.activation.module, method.object, name);
    const service = receiver && !('library' in receiver) ? this.openService(receiver, scope) : null;
    const found = service && propertyOf(service, name, scope);
    return found?.kind === 'function' && this.reachesLock(found)
      ? callValue(found, service, args, site, scope)
      : undefined;
  }

  private openService(receiver: ProjectReceiver, { run, activation }: Scope): Instance | null {
    const { module } = activation;
    if (this.plan.isolated && receiver.file.path !== module.path) return null;
    const service = run.untraced(() => {
      const home = module.openFile(receiver.file);
      if ('object' in receiver) return singletonAt(receiver.object, home);
      const owner = home.read(receiver.name);
      return owner.kind === 'class' ? serviceOf(owner, activation) : null;
    });
    // A decorator that implements the interface of its own delegate would call itself.
    return service?.kind === 'object' && !haveSameClass(service, activation.self) ? service : null;
  }

  private callModel(call: ExternalCall): Value | undefined {
    const { length } = this.server.commands;
    const result = super.call(call);
    const command = this.server.commands[length];
    const origin = opaquePartOf(call, command);
    if (origin?.kind === 'unknown' && origin.module !== null)
      this.opaqueCalls.push({
        site: call.site,
        activation: call.scope.activation,
        source: origin.module,
        pattern: command?.effects[0]?.keyState?.pattern ?? null,
      });
    return result;
  }

  reachesLock({ node, scope }: Function): boolean {
    return scanOf(scope.activation.module).lockFunctions.has(node);
  }

  /** In other files, only functions that lead to Redis, build a key or token, or stop a renewal are entered. */
  shouldEnter(fn: Function, caller: Scope, site: Node, args: readonly Value[] = []): boolean {
    const { module } = fn.scope.activation;
    const { tag, program, path, files } = module;
    if (this.plan.follows?.(fn.node)) return true;
    if (isWarmUp(fn, site) || isDistantSection(fn.node, module, caller)) return false;
    if (isCheckedInOwnFile(fn.node, module) && !this.server.keyStates.some(isLockCandidate)) return false;
    const scan = scanOf(module);
    return (
      tag === '' ||
      this.reachesLock(fn) ||
      scan.keyFunctions.has(fn.node) ||
      (functionName(fn.node) === 'get' && scan.lockFunctions.size > 0) ||
      isShort(fn.node) ||
      this.server.commands.some((command) => command.site === site && !command.library) ||
      readsReplyOf(fn.node, scan.relevantCalls) ||
      mayReadScriptFile(fn.node, program) ||
      buildsKeyOrToken(fn.node) ||
      (mayBuildKey(fn.node, args) && mayFeedKey(scanOf(caller.activation.module))(site)) ||
      serialisesStoredValue(fn, caller) ||
      mayReturnToken(fn.node, program, files.originalOf(path) ?? program) ||
      scan.holders.some((name) => constructedIn(fn.node).has(name)) ||
      this.wrapsRelevantCode(fn) ||
      mayStopRenewal(fn, scan) ||
      this.mayTimeOutWork(outermostFunction(fn.node) ?? fn.node) ||
      // A stream's `end` listener may send the deletes that its function has queued.
      this.mayPurgeLock(outermostFunction(fn.node) ?? fn.node)
    );
  }

  /** True while a lock is held, for a function such as `withTimeout`, which may stop waiting for the work. */
  private mayTimeOutWork(code: Node): boolean {
    if (!this.server.keyStates.some(isLockCandidate)) return false;
    const names = identifiersIn(code);
    // An async function with a timer mostly sleeps between the steps of its own work.
    const wrapsPromise = names.has('then') || (isFunction(code) && !code.async && code.params.length > 1);
    return names.has('Promise') && (names.has('race') || (names.has('setTimeout') && wrapsPromise));
  }

  /** True while a lock is held, for code that lists keys or passes on a pattern that matches that lock. */
  private mayPurgeLock(code: Node): boolean {
    return this.server.keyStates.some(
      (keyState) => isLockCandidate(keyState) && (sendsScan(code) || passesGlobFor(code, keyState.pattern)),
    );
  }

  /**
   * True for a closure over a function of the analysed file or one that leads to a lock: `(work) => withLock(key, () => timed(work))`. In a
   * chain of callbacks, further closures may lie in between.
   */
  private wrapsRelevantCode(closure: Function, seen = new Set<Node>()): boolean {
    const isRelevant = (fn: Function): boolean =>
      fn.scope.activation.module.tag === '' ||
      this.reachesLock(fn) ||
      (!seen.has(fn.node) && this.wrapsRelevantCode(fn, seen));
    seen.add(closure.node);
    return listCaptured(closure).some((value) => value.kind === 'function' && isRelevant(value));
  }

  canSkip(fn: Function): boolean {
    return !this.reachesLock(fn) && !this.plan.follows?.(fn.node);
  }

  /** Loads lock code, clients, re-exports, and constants such as keys and scripts. */
  shouldLoad(program: Program, name: string): boolean {
    if (isClientStub(program, name)) return false;
    if (this.plan.follows?.(program)) return true;
    if (!this.plan.isolated && (isConstant(program, name) || exportsClient(program, name))) return true;
    const { lockFunctions, holders, scripts } = scanOf({ files: this.context.files, program });
    const hasLockCode = lockFunctions.size > 0;
    if (this.plan.isolated) return !hasLockCode && !importsClient(program) && isConstant(program, name);
    return (
      hasLockCode ||
      scripts.size > 0 ||
      holders.some((holder) => constructedIn(program).has(holder)) ||
      mayReadScriptFile(program, program) ||
      mayGenerateToken(program) ||
      program.body.some(
        (statement) => statement.type === 'ExpressionStatement' && this.mayTimeOutWork(statement),
      ) ||
      this.mayPurgeLock(program)
    );
  }

  /** Only a class that may acquire a lock, make its token or purge it is instantiated. */
  shouldInstantiate({ node, scope }: Class): boolean {
    const { acquireCalls } = scanOf(scope.activation.module);
    return (
      nodesBetween(acquireCalls, ...node.range).length > 0 ||
      mayGenerateToken(node) ||
      this.mayPurgeLock(node)
    );
  }

  prefersBranch(node: Node, { activation }: Scope): boolean {
    const { program } = activation.module;
    if (!activation.fn && createsClientIn(program, node)) return true;
    const { lockFunctions, transitiveAcquireCalls, releaseCalls } = scanOf(activation.module);
    if (activation.fn && !lockFunctions.has(activation.fn)) return false;
    const [first, last] = activation.fn?.range ?? [0, Infinity];
    // Later calls are counted from the end of the whole `if`, so the other side does not count.
    const { parent } = node;
    const [, end] = (parent?.type === 'IfStatement' ? parent : node).range;
    const leadsTo = (calls: readonly Node[]): boolean =>
      nodesWithin(node, calls).length > 0 && nodesBetween(calls, end, last).length === 0;
    if (leadsTo(transitiveAcquireCalls)) return true;
    // In a function that only releases, prefer the side with the release.
    return (
      nodesBetween(transitiveAcquireCalls, first, last).length === 0 &&
      !endsWithThrow(node) &&
      leadsTo(releaseCalls)
    );
  }
}

/** An object of an abstract class that runs a subclass's method is of that subclass, and so has its other members too. */
function narrowTo(ofSubclass: Instance, object: Instance): void {
  let base = ofSubclass.proto;
  while (base?.kind === 'object' && base !== object.proto) base = base.proto;
  if (!base || base !== object.proto) return;
  object.proto = ofSubclass.proto;
  for (const [name, value] of ofSubclass.properties)
    if (!object.properties.has(name)) object.properties.set(name, value);
}

/** True for a single `return`, optionally after `const self = this`. */
function isShort({ body }: FunctionNode): boolean {
  if (body.type !== 'BlockStatement') return true;
  const [first, ...others] = body.body.filter((statement) => !aliasesThis(statement));
  return first?.type === 'ReturnStatement' && others.length === 0;
}

/** True for the callback in `call.then((reply) => …)` and in `call(key, (error, reply) => …)`. The caller learns the reply only through it. */
function readsReplyOf(fn: FunctionNode, calls: ReadonlySet<Node>): boolean {
  const { parent } = fn;
  if (parent.type !== 'CallExpression') return false;
  if (calls.has(parent) && parent.arguments.at(-1) === fn && !fn.async && fn.params.length > 0) return true;
  const method = calledName(parent) === 'then' ? parent.callee : null;
  return method?.type === 'MemberExpression' && calls.has(method.object);
}

/** True for the `encode` of `set(key, encode(value), 'NX')` if it makes JSON, and for the functions that it declares. */
function serialisesStoredValue({ node }: Function, { activation }: Scope): boolean {
  const outermost = outermostFunction(node) ?? node;
  if (!activation.fn || outermost.async || !identifiersIn(outermost).has('JSON')) return false;
  return outermost === node
    ? nodesWithin(activation.fn, scanOf(activation.module).acquireCalls).length > 0
    : contains(outermost, activation.fn);
}

/** `buildLockKey(order)`, `generateLockValue(user)` */
const buildsKeyOrToken = (fn: FunctionNode): boolean =>
  !fn.async &&
  hasLockWord(functionName(fn)) &&
  [isLockKeyPart, isOwnerName].some((test) => test(functionName(fn))) &&
  !isLockName(functionName(fn));

const aliasesThis = (statement: Node): boolean =>
  statement.type === 'VariableDeclaration' &&
  statement.declarations.every(({ init }) => init?.type === 'ThisExpression');

/** The script or callee of a lock operation that the models could only guess at. */
function opaquePartOf(
  { site, scope, callee, args }: ExternalCall,
  command: Command | undefined,
): Value | undefined {
  if (command?.name === 'eval') return command.effects.some(({ keyState }) => keyState) ? args[0] : undefined;
  const isOpaque = command
    ? command.library === OPAQUE_WRAPPER
    : scanOf(scope.activation.module).lockCalls.has(site);
  return isOpaque ? callee : undefined;
}

/** True for work that a singleton's constructor starts without awaiting it, such as filling a cache. It would repeat in every run. */
const isWarmUp = (fn: Function, site: Node): boolean =>
  fn.scope.run.starting &&
  site.parent?.type === 'ExpressionStatement' &&
  !contains(site, fn.node) &&
  fn.node.async &&
  writesOnlyLocals(fn) &&
  !scanOf(fn.scope.activation.module).suspectFunctions.has(fn.node);

const isForeignSection = (fn: Node | null, module: Module): boolean =>
  module.tag !== '' && !!fn && scanOf(module).criticalSections.has(fn);

/** True for another file's critical section whose lock is the same for every caller. Only a caller that holds a lock adds to it. */
export const isCheckedInOwnFile = (fn: Node | null, module: Module): boolean =>
  module.tag !== '' && !!fn && scanOf(module).closedSections.has(fn);

/** Another file's critical section is entered to find nested acquires. Those that it calls in turn are left to that file's analysis. */
const isDistantSection = (fn: Node, module: Module, caller: Scope): boolean =>
  isForeignSection(fn, module) &&
  callStack(caller).some((call) => call.module !== module && isForeignSection(call.fn, call.module));

/**
 * True for a function beside lock code that clears an interval, such as a helper's `stopRenewal`, or a closure over that. It is also
 * entered once a failed renewal has cleared its timer, or the unread call would pass for a reaction to the loss.
 */
const mayStopRenewal = (fn: Function, { lockFunctions }: Prescan): boolean =>
  fn.scope.run.hasStartedInterval &&
  lockFunctions.size > 0 &&
  [fn, ...listCaptured(fn)].some(
    (value) => value.kind === 'function' && identifiersIn(value.node).has('clearInterval'),
  );
