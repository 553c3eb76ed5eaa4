/** What the engine's traces show about a route: which function a call ran, and where a request's commands meet. */
import {
  callsBelow,
  callStack,
  commonCall,
  hasRandomToken,
  isGivenToken,
  leavesRequest,
  type Command,
} from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { contains } from 'lockproof-engine/syntax';
import type { Locks, TracedCommand } from '../../../locks/index.ts';
import type { OpenFile } from '../../interfaces.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import type { Input } from '../../../semantic/syntax/inputs.ts';
import { fileOf } from '../../../semantic/sources.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import type { Site } from './index.ts';

interface Meeting {
  /** True if the command released or renewed the lock, rather than only trying to. */
  readonly succeeded: boolean;
}

const indexByCall = tracked(({ commands }: Locks) =>
  Map.groupBy(
    commands.flatMap((traced) => traced.command.callStack.map((call) => ({ call, traced }))),
    ({ call }) => call,
  ),
);

const isSentThrough = (command: Command, site: Site | null): boolean =>
  !site || (command.callStack.includes(site.call) && isSentThrough(command, site.inner));

/** True for the call of `await retry(callback)`, and for one whose promise is returned. */
function isWaitedFor(site: Node | null): boolean {
  const reply = site?.type === 'CallExpression' ? replyNode(site) : null;
  const consumer = reply?.parent?.type;
  return (
    reply?.type === 'AwaitExpression' ||
    consumer === 'ReturnStatement' ||
    consumer === 'ArrowFunctionExpression'
  );
}

export class RouteRecord {
  private readonly origin: OpenFile;

  constructor(origin: OpenFile) {
    this.origin = origin;
  }

  /** True if a trace has entered the function through the call. */
  hasCalled(call: Node, fn: FunctionNode): boolean {
    return this.commandsThrough(call).some(({ command }) =>
      callStack(command).some((at) => at.site === call && at.fn === fn && !at.repeat),
    );
  }

  /** Null unless a trace has sent `other` on the key that `acquire` took, within one call of a function around both. */
  findMeeting(acquire: Site, other: Site): Meeting | null {
    const meetings = this.commandsOf(other).flatMap(({ command, effect: { keyState, kind } }) => {
      const first = keyState?.acquire;
      if (!first || !isSentThrough(first, acquire)) return [];
      let shared = commonCall(first, command);
      // A helper calls its callback itself, but the request is the function that passes it.
      if (other.call !== acquire.call && contains(acquire.call, other.call))
        while (shared?.fn && !contains(shared.fn, acquire.call)) shared = shared.caller;
      const request = shared?.fn;
      if (!request || !contains(request, acquire.call) || !contains(request, other.call)) return [];
      const [toAcquire, toOther] = [callsBelow(shared, first), callsBelow(shared, command)];
      // The interpreter runs a callback of external code once and at once. Two such callbacks may be handlers that run many times.
      const areHandlers =
        toAcquire.some(({ background }) => background !== shared?.background) ||
        [toAcquire, toOther].every((calls) => calls.some(({ repeat, site }) => repeat && !isWaitedFor(site)));
      return areHandlers ? [] : { succeeded: kind === 'delete' || kind === 'extend' };
    });
    return meetings.find(({ succeeded }) => succeeded) ?? meetings[0] ?? null;
  }

  /** True if runs have come through a site while they held its key, and each had the key's random token in this input of the helper. */
  bringsToken(site: Site, input: Input): boolean {
    // Only the run of a whole process carries a leader's token from one tick to the next.
    const context = this.origin.open(fileOf(site.call).path)?.locks().commands[0]?.trace.context;
    const processes = [...(context?.runs.values() ?? [])].flat().filter(({ plan }) => plan.process);
    const answers = [
      ...this.commandsOf(site).map(({ command }) => command),
      ...processes.flatMap(({ commands }) => commands),
    ]
      .filter((command) => isSentThrough(command, site))
      .flatMap((command) =>
        command.effects.flatMap(({ keyState, holder }) =>
          keyState && holder !== 'B' && hasRandomToken(keyState)
            ? isGivenToken(command, keyState, input)
            : [],
        ),
      );
    return answers.length > 0 && !answers.includes(false);
  }

  /** True if a run of the function around an acquire lets its token out. */
  handsOutToken(acquire: Site): boolean {
    return this.commandsOf(acquire).some(
      ({ effect: { keyState }, trace }) => !!keyState && leavesRequest(keyState.value, trace),
    );
  }

  /** Each release is compared with every acquire, and recursion makes hundreds of both. */
  private readonly commandsOf = tracked((site: Site) =>
    this.commandsThrough(site.call).filter(({ command }) => isSentThrough(command, site)),
  );

  /** A call is traced by the analysis of its own file, or by that of a file which calls into it. */
  private readonly commandsThrough = tracked((call: Node): readonly TracedCommand[] => {
    const { origin } = this;
    const { path } = fileOf(call);
    const files = path === origin.path ? [origin] : [origin, origin.open(path)];
    return files
      .flatMap((file) => (file ? (indexByCall(file.locks()).get(call) ?? []) : []))
      .map(({ traced }) => traced);
  });
}
