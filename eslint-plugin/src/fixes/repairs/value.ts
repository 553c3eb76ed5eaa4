/** The steps that give a lock a new value: where it is stored, and where the old one was compared. */
import { isTokenDefect } from 'lockproof-engine';
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { functionOf, objectProperty, unwrap } from '../../semantic/ast.js';
import { argumentFor, inputOf, type Input } from '../../semantic/inputs.js';
import { isLogCall } from '../../semantic/logging.js';
import { findPreferredRead, findTokenBranch } from '../../semantic/optional-token.js';
import { callersOf } from '../../semantic/references.js';
import { isEquality } from '../../semantic/reply-uses.js';
import { locate, sourceOf, spanOf, textOf } from '../../semantic/sources.js';
import { includesString } from '../../semantic/types.js';
import { bindingOf, isReassigned, readsOf } from '../../semantic/variables.js';
import { overlaps } from '../../support/spans.js';
import type { Text } from '../../support/text.js';
import type { CallExpression, Node } from '../../support/types.js';
import { listCalls, listWayUp, type OwnerRoute } from './owner.js';
import type { Read } from './readers.js';
import { listValueUses } from './replies.js';
import { findRecord, type Site } from './sites.js';
import { giveUp, type Step, type Subject } from './step.js';
import { homeOf, insert, replace, rewrite } from './syntax.js';
import { COMMAND_STEPS as STEPS } from './texts.js';
import type { StepWriter } from './writer.js';

/** A weak token in a local variable already reaches its commands, so only its maker changes. False if the variable is more than a token. */
export function replaceWeakValue(
  writer: StepWriter,
  { messageIds, style, locks }: Subject,
  stored: readonly Node[],
  later: readonly Node[],
): boolean {
  const commands = later.flatMap((call) => listWayUp(call));
  const isTokenUse = (read: Node): boolean =>
    stored.some((node) => contains(node, read)) ||
    isEquality(read.parent) ||
    ancestorsOf(read).some(
      (outer) => outer.type === 'ReturnStatement' || isLogCall(outer) || commands.includes(outer),
    );
  const declarations = stored.flatMap((node) => {
    const variable = bindingOf(unwrap(node));
    const reads = variable && !isReassigned(variable) ? readsOf(variable) : [];
    const declarator = reads.length > 1 && reads.every(isTokenUse) ? variable?.defs[0]?.node : null;
    return declarator?.type === 'VariableDeclarator' &&
      declarator.id.type === 'Identifier' &&
      declarator.init &&
      functionOf(declarator)
      ? { whole: declarator.parent, init: declarator.init }
      : [];
  });
  const isRead = locks.some(({ uses }) => uses.some(({ role }) => role === 'readValue'));
  if (
    isRead ||
    !messageIds.includes('weakToken') ||
    stored.length === 0 ||
    declarations.length < stored.length
  )
    return false;
  for (const { whole, init } of declarations)
    writer.write(rewrite(whole, [replace(init, writer.randomToken(init, style.hasScripts))]), [
      STEPS.replaceValue,
    ]);
  return true;
}

/** The parameter that an operand is whenever a caller passes one. */
function findParameter(operand: Node): { input: Input; read: Node } | null {
  const read = findPreferredRead(operand);
  const input = read && inputOf(read);
  return read && input?.option === null && listCalls(input.fn).length > 0 ? { input, read } : null;
}

export class NewValue {
  private readonly writer: StepWriter;
  private readonly subject: Subject;
  private readonly route: OwnerRoute;
  private readonly supplied = new Set<Node>();

  constructor(writer: StepWriter, subject: Subject, route: OwnerRoute) {
    this.writer = writer;
    this.subject = subject;
    this.route = route;
  }

  /** Returns the name that replaces the acquire's value. Null if the value gets the token in another way. */
  prepare(acquire: Site): string | null {
    const { passed, own, record } = acquire;
    // With the option GET, the reply is the holder's value.
    if (
      listValueUses(own).some(
        ({ operand }) => operand && passed && textOf(operand) === textOf(passed) && record.name === 'set',
      )
    )
      giveUp('a reply that is compared with the value');
    if (!record.stored?.isRecord)
      return passed && this.storeInCallers(passed) ? null : this.route.create(own);
    const object = findRecord(acquire);
    if (!object || homeOf(object) !== homeOf(own)) giveUp('a record that is built elsewhere');
    const [token, field] = [this.route.create(object), objectProperty(object, 'token')];
    const [last] = object.properties.slice(-1);
    if (field && field.value.type !== 'Literal') giveUp('a field that other code may compare');
    const change = field
      ? replace(field.value, token)
      : insert(
          object,
          last?.range[1] ?? giveUp('an empty record'),
          `, token${token === 'token' ? '' : `: ${token}`}`,
        );
    this.writer.write(rewrite(object, [change]), [STEPS.addField]);
    return null;
  }

  /** For an acquire that is right apart from its value. */
  store(acquire: Site): void {
    const { passed, own, record } = acquire;
    const owner = this.prepare(acquire);
    if (!owner) return;
    if (passed) this.replaceIn(own, passed, owner, STEPS.storeToken);
    else
      this.writer.say({
        text: record.isScript ? STEPS.storeInScript : giveUp('no value'),
        data: { owner },
        places: [record],
      });
  }

  /** A helper that takes its value as a parameter is right, as after `--fix`. Only the calls that pass none, or a wrong one, change. */
  storeInCallers(operand: Node): boolean {
    const { route, subject } = this;
    const { input, read } = findParameter(operand) ?? {};
    const variable = read && bindingOf(unwrap(read));
    const type = variable?.identifiers[0]?.typeAnnotation?.typeAnnotation;
    const isOnlyStored = !!variable && readsOf(variable).length === 1 && (!type || includesString(type));
    const isToken = subject.mayBeCompared || subject.findings.some(({ written }) => written?.isFallback);
    if (!input || !(isToken || isOnlyStored)) return false;
    for (const call of this.listNewCalls(input)) {
      const argument = argumentFor(input, call);
      const isWrong = subject.findings.some(
        (one) => isTokenDefect(one.messageId) && overlaps(one, spanOf(call)),
      );
      if (argument === 'hidden') giveUp('a hidden argument');
      else if (argument === 'omitted') route.pass(call, input.index, route.create(call));
      else if (!this.storeInCallers(argument) && (isWrong || !isToken))
        this.replaceIn(call, argument, route.create(call), STEPS.storeToken);
    }
    return true;
  }

  private listNewCalls({ fn }: Input): CallExpression[] {
    const calls = listCalls(fn).filter((call) => !this.supplied.has(call));
    for (const call of calls) this.supplied.add(call);
    return calls;
  }

  /**
   * @param reads gives up if one of them needs the old value
   * @param later the lock's releases and renewals
   */
  updateComparisons(
    compared: readonly Site[],
    reads: readonly Read[],
    later: readonly Site[],
    stored: readonly Node[],
  ): void {
    for (const { own, passed } of compared) this.compare(own, passed ?? giveUp('a hidden comparison'));
    for (const { node, comparison, operand } of reads.flatMap(({ uses }) => uses)) {
      const isOfLeader =
        this.subject.lifetime === 'leadership' &&
        stored.some((one) => operand && textOf(one) === textOf(operand));
      const isOwnCheck =
        isOfLeader ||
        later.some(({ own }) => sourceOf(own) === sourceOf(node) && homeOf(own) === homeOf(node));
      if (!comparison || !operand || !isOwnCheck) giveUp('other code reads the value');
      this.compare(comparison, operand);
    }
  }

  /** For where the readers of the old value allow no code. */
  describeReaders(acquires: readonly Site[], later: readonly Site[], reads: readonly Read[]): Step[] {
    const uses = reads.flatMap((read) => read.uses);
    if (uses.length === 0) return [];
    // A run may not reach every comparison, so the other uses of the stored variable count too.
    const others = acquires.flatMap(({ own, key, passed }) => {
      const variable = passed && bindingOf(unwrap(passed));
      const hasKey = (call: Node | undefined): boolean =>
        call !== own &&
        call?.type === 'CallExpression' &&
        call.arguments.some((one) => key && textOf(one) === textOf(key));
      return variable ? readsOf(variable).filter(({ parent }) => isEquality(parent) || hasKey(parent)) : [];
    });
    const comparisons = uses.flatMap(({ comparison }) => comparison ?? []);
    return [
      { text: STEPS.keepPrefix, places: acquires.map(({ own }) => locate(own)) },
      {
        text: STEPS.compareWhole,
        places: [...comparisons, ...later.map(({ own }) => own), ...others].map(locate),
      },
      {
        text: STEPS.readPrefix,
        places: uses.flatMap(({ comparison, node }) => (comparison ? [] : locate(node))),
      },
      { text: STEPS.findOthers },
    ];
  }

  /** Gives a token to each call that gets into a helper's branch for calls without one. */
  supplyFallback({ call }: Site): void {
    const { input } = findTokenBranch(call) ?? {};
    if (input?.option !== null) return;
    this.supply(input, false);
    this.route.open.push(...callersOf(input.fn).possible);
  }

  private compare(place: Node, operand: Node): void {
    const { route } = this;
    const { input } = findParameter(operand) ?? {};
    if (input && !route.findDeclared(place)) {
      this.supply(input, true);
      return;
    }
    const owner = route.bring(place);
    if (!owner) route.open.push(place);
    else if (owner !== textOf(operand)) this.replaceIn(place, operand, owner, STEPS.compareToken);
  }

  private supply(input: Input, replacesGiven: boolean): void {
    const { route } = this;
    for (const call of this.listNewCalls(input)) {
      const argument = argumentFor(input, call);
      if (argument === 'hidden') giveUp('a hidden argument');
      else if (argument === 'omitted') route.pass(call, input.index, route.bring(call));
      else if (replacesGiven && (route.reaches(call) || this.subject.lifetime === 'hold'))
        this.compare(call, argument);
    }
  }

  private replaceIn(place: Node, operand: Node, owner: string, text: Text): void {
    this.writer.write(rewrite(place, [replace(operand, owner)]), [text], { owner });
  }
}
