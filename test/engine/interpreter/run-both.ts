/** Runs a program in Node and in the interpreter, to compare what both saw. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { callValue } from '../../../eslint-plugin/engine/interpreter/calls.ts';
import { Stopped, Thrown } from '../../../eslint-plugin/engine/interpreter/flow.ts';
import { ownEntries, propertyOf } from '../../../eslint-plugin/engine/interpreter/members.ts';
import { Files } from '../../../eslint-plugin/engine/interpreter/files.ts';
import { Module } from '../../../eslint-plugin/engine/interpreter/module.ts';
import { whenReady } from '../../../eslint-plugin/engine/interpreter/promises.ts';
import { Run, type ExternalCall, type Externals } from '../../../eslint-plugin/engine/interpreter/run.ts';
import type { Scope } from '../../../eslint-plugin/engine/interpreter/scope.ts';
import type { Program } from '../../../eslint-plugin/engine/syntax.ts';
import { constant, UNDEFINED, type Value } from '../../../eslint-plugin/engine/interpreter/values.ts';
import { linkParents } from '../parents.ts';

/** Stands for what the interpreter can't know. */
export const UNKNOWN = '¿';

/** What a program logged, and `returns …` or `throws …` at its end. */
export type Outcome = readonly string[];

export function startReality(): { run: (code: string) => Promise<Outcome>; stop: () => void } {
  const child = fork(fileURLToPath(new URL('reality.mjs', import.meta.url)));
  return {
    async run(code) {
      child.send(code);
      const [outcome] = (await once(child, 'message')) as [Outcome];
      return outcome;
    },
    stop: () => child.kill(),
  };
}

/** Null for a program that takes more steps than a run has. */
export const interpret = (program: Program): Outcome | null => runPath(program, new Map()).outcome;

const MAX_PATHS = 500;

/** The outcome for each way in which the conditions on unknown values can go. Without any, there is one. */
export function interpretPaths(program: Program): Outcome[] {
  const plans = [new Map<string, boolean>()];
  const outcomes: Outcome[] = [];
  for (const plan of plans) {
    const { outcome, branches } = runPath(program, plan);
    if (outcome) outcomes.push(outcome);
    const taken = new Map(plan);
    for (const { id, value } of branches) {
      if (!taken.has(id) && plans.length < MAX_PATHS) plans.push(new Map(taken).set(id, !value));
      taken.set(id, value);
    }
  }
  return outcomes;
}

/** Node calls `main` once in a new context, so no earlier request has changed any state. */
class FirstRun extends Run {
  override isInitial = () => true;
}

function runPath(program: Program, branchOverrides: Map<string, boolean>) {
  const seen: string[] = [];
  const world = new LogAndTimers(seen);
  const run = new FirstRun(world, { branchOverrides });
  const module = new Module(run, 'main.ts', linkParents(program), new Files(() => null));
  const tell = (how: string, value: Value): void => void seen.push(`${how} ${show(value, module.scope)}`);
  const enter = (): void => {
    const main = module.read('main');
    const result = callValue(main, null, [], program, module.scope);
    if (result.kind !== 'promise') tell('"returns"', result);
    else
      whenReady(run, result, (state, value) => {
        tell(state === 'fulfilled' ? '"returns"' : '"throws"', value);
      });
  };
  try {
    try {
      enter();
    } catch (error) {
      if (!(error instanceof Thrown)) throw error;
      tell('"throws"', error.value);
    }
    run.scheduler.runUntil();
  } catch (error) {
    if (!(error instanceof Stopped)) throw error;
    seen.push(UNKNOWN);
  }
  // A run that is out of steps ends with an error that the program did not throw.
  return { outcome: run.stopped === null ? seen : null, branches: run.branches };
}

/** The world of these programs: a log and timers. */
class LogAndTimers implements Externals {
  private readonly timers = new Map<string, () => void>();
  private readonly seen: string[];

  constructor(seen: string[]) {
    this.seen = seen;
  }

  call({ name, args, scope, site }: ExternalCall): Value | undefined {
    const [first = UNDEFINED, ms] = args;
    switch (name) {
      case 'log':
        this.seen.push(args.map((arg) => show(arg, scope)).join(' '));
        return UNDEFINED;
      case 'setTimeout':
      case 'setInterval': {
        const length = ms?.kind === 'constant' ? Math.max(Number(ms.value), 1) : 1;
        const timer = scope.run.scheduler.timer(length, name === 'setInterval', false, () => {
          callValue(first, null, [], site, scope, { background: true });
        });
        const id = constant(this.timers.size + 1);
        this.timers.set(id.id, timer);
        return id;
      }
      case 'clearTimeout':
      case 'clearInterval':
        this.timers.get(first.id)?.();
        return UNDEFINED;
      default:
        return undefined;
    }
  }

  member(): undefined {
    return undefined;
  }

  reachesLock(): boolean {
    return false;
  }

  shouldEnter(): boolean {
    return true;
  }

  canSkip(): boolean {
    return false;
  }

  isKeptOutSince(): boolean {
    return false;
  }

  shouldLoad(): boolean {
    return true;
  }

  shouldInstantiate(): boolean {
    return true;
  }

  prefersBranch(): boolean {
    return false;
  }
}

/** The same text as `show` in `reality.mjs` makes of a real value. */
function show(value: Value, scope: Scope, depth = 5): string {
  if (depth === 0) return '…';
  const all = (items: readonly Value[]): string => items.map((item) => show(item, scope, depth - 1)).join();
  switch (value.kind) {
    case 'constant':
      if (typeof value.value === 'string') return JSON.stringify(value.value);
      return typeof value.value === 'bigint' ? `${value.value}n` : String(value.value);
    case 'class':
    case 'function':
    case 'native':
      return 'function';
    case 'promise':
      return 'promise';
    case 'list':
      return value.open ? UNKNOWN : `[${all(value.items)}]`;
    case 'collection': {
      if (value.open) return UNKNOWN;
      const entries = [...value.entries.values()];
      if (value.type === 'Set') return `collection(${all(entries.map(([key]) => key))})`;
      return `collection(${entries.map((entry) => `[${all(entry)}]`).join()})`;
    }
    case 'object': {
      if (value.open) return UNKNOWN;
      const entries = ownEntries(value, scope);
      const spelled = (hidden: readonly string[]): string =>
        entries
          .filter(([, , name]) => !hidden.includes(name))
          .map(([key, item, name]) => {
            const called = key.kind === 'constant' ? name : UNKNOWN;
            return `${called}:${show(item, scope, depth - 1)}`;
          })
          .join();
      if (propertyOf(value, 'toString', scope).id !== 'Error.toString') return `{${spelled([])}}`;
      const [name, message] = ['name', 'message'].map((word) => propertyOf(value, word, scope));
      const title = name?.kind === 'constant' ? String(name.value) : UNKNOWN;
      return `${title}(${show(message ?? UNDEFINED, scope)}){${spelled(['message', 'cause', 'errors'])}}`;
    }
    default:
      return UNKNOWN;
  }
}

/** Did both see the same, as far as the interpreter knows? */
export const agree = (ours: Outcome, real: Outcome): boolean =>
  new RegExp(
    `^${ours
      .join('\n')
      .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
      // What is unknown may also be that nothing follows.
      .replaceAll(`\n${UNKNOWN}`, '[^]*')
      .replaceAll(UNKNOWN, '[^]*')}$`,
  ).test(real.join('\n'));
