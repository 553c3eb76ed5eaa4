/** Runs functions of a program in a world that knows nothing but timers, to see what others would see of them. */
import { parse } from '@typescript-eslint/parser';
import { callValue } from '../../../eslint-plugin/engine/interpreter/calls.ts';
import { serviceOf } from '../../../eslint-plugin/engine/interpreter/services.ts';
import { Stopped, Thrown } from '../../../eslint-plugin/engine/interpreter/flow.ts';
import { propertyOf } from '../../../eslint-plugin/engine/interpreter/members.ts';
import { Files } from '../../../eslint-plugin/engine/interpreter/files.ts';
import { Module } from '../../../eslint-plugin/engine/interpreter/module.ts';
import { Run, type ExternalCall, type Externals } from '../../../eslint-plugin/engine/interpreter/run.ts';
import { fingerprint, UNDEFINED, type Value } from '../../../eslint-plugin/engine/interpreter/values.ts';
import { linkParents } from '../parents.ts';

interface Options {
  /** The ways to take at conditions that can't be known. */
  readonly ways?: ReadonlyMap<string, boolean>;
  /** Answers to calls, by name; the others are unknown. */
  readonly answers?: Readonly<Record<string, (call: ExternalCall) => Value>>;
}

export interface Program {
  readonly run: Run;
  /**
   * Calls an export, or a method of the service that an exported class makes, as an external caller.
   * @returns what it brought, `throws …`, or why it stopped
   */
  readonly call: (name: string) => string;
  /** Calls of unknown functions and writes so far: `pay(‹id›)`. */
  readonly seen: () => string[];
}

/** @param code the text of a file, or of several by their paths; the first one is entered */
export function load(
  code: string | Readonly<Record<string, string>>,
  { ways: branchOverrides, answers = {} }: Options = {},
): Program {
  const files = Object.entries(typeof code === 'string' ? { main: code } : code).map(([path, text]) => ({
    path,
    program: linkParents(parse(text, { range: true, ecmaFeatures: { jsx: text.includes('</') } })),
  }));
  const externals: Externals = {
    call: (call) =>
      timers(call) ?? (Object.hasOwn(answers, call.name) ? answers[call.name]?.(call) : undefined),
    member: () => undefined,
    reachesLock: () => true,
    shouldEnter: () => true,
    canSkip: () => false,
    isKeptOutSince: () => false,
    shouldLoad: () => true,
    shouldInstantiate: () => true,
    prefersBranch: () => false,
  };
  const run = new Run(externals, { ...(branchOverrides && { branchOverrides }) });
  const find = (_from: string, source: string) => files.find(({ path }) => source === `./${path}`) ?? null;
  const [main] = files;
  if (!main) throw new Error('no file');
  const module = new Module(run, main.path, main.program, new Files(find));
  return {
    run,
    call: (name) => ending(run, () => enter(module, name)),
    seen: () =>
      run.events.map(({ name, id }) =>
        id.includes('(') ? `${name}${id.slice(id.indexOf('('))}` : `${name} written`,
      ),
  };
}

function enter(module: Module, path: string): Value {
  const { scope, program } = module;
  const [name = '', method] = path.split('.');
  const made = module.exported(name) ?? UNDEFINED;
  if (!method) return callValue(made, null, [], program, scope, { fromOutside: true });
  const self = made.kind === 'class' ? serviceOf(made, scope.activation) : made;
  return callValue(propertyOf(self, method, scope), self, [], program, scope, { fromOutside: true });
}

function ending(run: Run, start: () => Value): string {
  try {
    const value = start();
    run.scheduler.runUntil();
    if (value.kind !== 'promise') return fingerprint(value);
    if (value.state === 'pending') return 'waits';
    return `${value.state === 'rejected' ? 'throws ' : ''}${fingerprint(value.value)}`;
  } catch (error) {
    if (error instanceof Thrown) return `throws ${fingerprint(error.value)}`;
    if (error instanceof Stopped) return `stopped: ${error.message}`;
    throw error;
  }
}

function timers({ name, args: [fn = UNDEFINED, ms], site, scope }: ExternalCall): Value | undefined {
  if (name !== 'setTimeout' && name !== 'setInterval') return undefined;
  const length = ms?.kind === 'constant' ? Number(ms.value) : null;
  const { externals, scheduler } = scope.run;
  const matters = fn.kind === 'function' && externals.reachesLock(fn);
  scheduler.timer(length, name === 'setInterval', matters, () => {
    callValue(fn, null, [], site, scope, { background: true });
  });
  return UNDEFINED;
}
