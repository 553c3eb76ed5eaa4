/**
 * Chooses the object behind a receiver that a run knows nothing about, such as an injected service. The host says what it may be; of
 * those, the ones that may acquire a lock are run. The choice among several is a branch of the run, which exploration flips.
 */
import { getOrInsert } from '../groups.ts';
import type { Files, SourceFile } from '../interpreter/files.ts';
import type { Module } from '../interpreter/module.ts';
import { unknown, type Value } from '../interpreter/values.ts';
import { canonicalName } from '../knowledge/command-aliases.ts';
import { isModelledCommand } from '../knowledge/commands.ts';
import { isLibrary } from '../knowledge/libraries.ts';
import { importsClient } from '../models/redis/packages.ts';
import { defineScan } from '../scans.ts';
import { childrenOf, functionAround, nodesWithin, propertyName, type Node } from '../syntax.ts';
import type { Owner, ReceiverHost } from './host.ts';
import { bindingsIn, importsOf } from './prescan/module-bindings.ts';
import { setsIfAbsent } from './prescan/roles.ts';
import { scanOf } from './prescan/scanned-files.ts';

export type ProjectReceiver =
  { readonly file: SourceFile; readonly name: string } | { readonly file: SourceFile; readonly object: Node };

export type Receiver = { readonly library: string } | ProjectReceiver;

export class Receivers {
  /** The callees that a run could not follow. */
  readonly unresolved: Set<Node> = new Set<Node>();
  private readonly files: Files;
  readonly host: ReceiverHost | undefined;
  private readonly known = new Map<Node, readonly Receiver[]>();
  private readonly recipients = new Map<Node, readonly Receiver[]>();
  private readonly inMemory = new Map<Node, boolean>();

  constructor(files: Files, host: ReceiverHost | undefined) {
    this.files = files;
    this.host = host;
  }

  /** @param isImported the run knows that the value comes from a module, so no importer of the file provides it */
  find(file: Module, expression: Node, method: string, isImported: boolean): Receiver | null {
    const candidates = getOrInsert(this.known, expression, () => {
      const resolved = this.resolve(file, expression, method, 'acquireCalls');
      return resolved.length === 0 && !isImported ? this.findProvided(file, expression, method) : resolved;
    });
    const chosen = candidates.slice(0, -1).find((one) => file.run.decide(choiceOf(one), true, expression));
    return chosen ?? candidates.at(-1) ?? null;
  }

  /** The one object of the project behind a call that is given a lock's token, if it leads to Redis. A heartbeat acquires nothing. */
  findRecipient(file: Module, expression: Node, method: string): Receiver | null {
    const [only, another] = getOrInsert(this.recipients, expression, () =>
      this.resolve(file, expression, method, 'relevantCalls'),
    );
    return only && !another ? only : null;
  }

  /** True for a method such as `del` of a store in the process. It cannot reach a key in Redis. */
  isInMemory(callee: Node, method: string): boolean {
    return (
      callee.type === 'MemberExpression' &&
      isModelledCommand(canonicalName(method)) &&
      getOrInsert(this.inMemory, callee, () => !!this.host?.isMemoryStore(callee.object, method))
    );
  }

  /** True for a callee that a run could not follow, and that may be a lock helper. */
  mayHideHelper(callee: Node): boolean {
    return this.unresolved.has(callee) && !!this.host?.resemblesHelper(callee);
  }

  private resolve(file: SourceFile, expression: Node, method: string, kind: CallKind): Receiver[] {
    const library = this.host?.libraryOf(expression, method);
    if (library) return [{ library }];
    for (const candidates of this.host?.candidatesOf(expression, method) ?? []) {
      const acquiring = candidates
        .map((lineage) => lineage.flatMap((owner) => this.locate(file, owner, method, kind)))
        .filter((lineage) => lineage.some((each) => hasCalls(this.files, each, kind)));
      if (acquiring.length === 0) continue;
      // An in-memory twin has lock methods too.
      const real =
        acquiring.length > 1
          ? acquiring.filter((lineage) => lineage.some((each) => reachesRedis(this.files, each)))
          : acquiring;
      return real.flatMap((lineage) => lineage.slice(0, 1));
    }
    return [];
  }

  /** The only provider of the method that visibly acquires. */
  private findProvided(file: SourceFile, expression: Node, method: string): Receiver[] {
    if (isModelledCommand(canonicalName(method))) return [];
    const [only, another] = (this.host?.providersOf(expression, method) ?? [])
      .flatMap((owner) => this.locate(file, owner, method, 'acquireCalls'))
      .filter((each) => hasCalls(this.files, each, 'lockCalls'));
    return only && !another ? [only] : [];
  }

  private locate(
    from: SourceFile,
    { source, name }: Owner,
    method: string,
    kind: CallKind,
  ): ProjectReceiver | [] {
    const file = source === null ? from : this.files.find(from.path, source);
    if (!file) return [];
    if (name !== null) return { file, name };
    const [only, another] = literalsWith(file.program, method)
      .map((object) => ({ file, object }))
      .filter((each) => hasCalls(this.files, each, kind));
    return only && !another ? only : [];
  }
}

/** Every call that has the same candidates makes the same choice within a run. */
const choiceOf = (receiver: Receiver): Value =>
  unknown(
    `receiver is ${'library' in receiver ? receiver.library : `${receiver.file.path} ${'name' in receiver ? receiver.name : ''}`}`,
    'state',
  );

const listLiteralsWith = (node: Node, method: string): Node[] =>
  node.type === 'ObjectExpression' && node.properties.some((member) => propertyName(member) === method)
    ? [node]
    : childrenOf(node).flatMap((child) => listLiteralsWith(child, method));

export const literalsWith: (node: Node, method: string) => readonly Node[] = defineScan(
  'object literals',
  listLiteralsWith,
);

type CallKind = 'acquireCalls' | 'lockCalls' | 'relevantCalls';

const hasCalls = (files: Files, receiver: ProjectReceiver, kind: CallKind): boolean =>
  listCalls(files, receiver, kind).length > 0;

function listCalls(files: Files, receiver: ProjectReceiver, kind: CallKind): readonly Node[] {
  const { program } = receiver.file;
  // The method of `{ start }` may stand anywhere in the file. The run looks at the function itself before it calls it.
  if (kind === 'relevantCalls') return [...scanOf({ files, program }).relevantCalls];
  const code =
    'object' in receiver
      ? codeOfLiteral(receiver.object)
      : bindingsIn(program).find(({ name }) => name === receiver.name)?.value;
  return code ? nodesWithin(code, scanOf({ files, program })[kind]) : [];
}

/** The methods of `return { enter, leave }` stand beside the literal. */
const codeOfLiteral = (object: Node): Node =>
  (object.parent?.type === 'ReturnStatement' ? functionAround(object) : null) ?? object;

/** The client may come from another file or from a constructor's argument. An NX in the receiver's code then shows that it is Redis. */
function reachesRedis(files: Files, receiver: ProjectReceiver): boolean {
  const { program } = receiver.file;
  return (
    importsClient(program) ||
    importsOf(program).some(({ source }) => isLibrary(source)) ||
    listCalls(files, receiver, 'lockCalls').some((call) => setsIfAbsent(call))
  );
}
