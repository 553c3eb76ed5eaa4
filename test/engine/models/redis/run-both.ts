/** Runs the same commands on a real Redis and on the simulated one, each through a client in a small program. */
import { parse } from '@typescript-eslint/parser';
import type { Redis } from 'ioredis';
import { findEntries } from '../../../../eslint-plugin/engine/explore/entries.ts';
import type { Value } from '../../../../eslint-plugin/engine/interpreter/values.ts';
import { scanOf } from '../../../../eslint-plugin/engine/explore/prescan/scanned-files.ts';
import type { Program } from '../../../../eslint-plugin/engine/syntax.ts';
import { startRun, execute, createContext } from '../../../../eslint-plugin/engine/explore/execute.ts';
import { NO_NAMES } from '../../../../eslint-plugin/engine/models/index.ts';
import { linkParents } from '../../parents.ts';

/** A command with its arguments, or several that run as one. */
export type Step =
  readonly [name: string, ...args: (string | number)[]] | { readonly multi: readonly Step[] };

export const KEYS = ['a', 'b'];

const callOf = (step: Step): string => {
  if ('multi' in step) return `multi()${step.multi.map((each) => `.${callOf(each)}`).join('')}.exec()`;
  const [name, ...args] = step;
  return `${name}(${args.map((arg) => JSON.stringify(arg)).join()})`;
};

/** After the steps, the program asks what each key holds and whether it has a time to live. */
export function programOf(steps: readonly Step[]): string {
  const first = KEYS.flatMap((key): Step[] => [
    ['set', key, 'x'],
    ['del', key],
  ]);
  const last = KEYS.flatMap((key): Step[] => [
    ['get', key],
    ['pttl', key],
  ]);
  const lines = [...first, ...steps, ...last].map(
    (step) => `  replies.push(await redis.${callOf(step)}.catch(() => 'an error'));`,
  );
  return `async function main(redis) {\n  const replies = [];\n${lines.join('\n')}\n  return replies;\n}`;
}

/** `[error, reply]` of each command in a transaction, as ioredis has it, becomes the reply. */
const withoutErrors = (reply: unknown): unknown =>
  Array.isArray(reply) && reply.length > 0 && reply.every((pair) => Array.isArray(pair))
    ? reply.map(([, each]: unknown[]) => each)
    : reply;

export async function runForReal(program: string, redis: Redis): Promise<readonly unknown[]> {
  await redis.unwatch();
  await redis.del(KEYS);
  // oxlint-disable-next-line @typescript-eslint/no-implied-eval -- the program was made here
  const make = new Function(`return ${program}`) as () => (client: Redis) => Promise<unknown[]>;
  return (await make()(redis)).map(withoutErrors);
}

export const simulate = (program: string): Value => runInModel(program).result;

/** @param majors the installed versions of the packages that the program imports */
export function runInModel(
  program: string,
  majors: Readonly<Record<string, number>> = {},
): { result: Value; hasUnknownOption: boolean } {
  const ast = linkParents(parse(program, { range: true, loc: true, sourceType: 'module' }) as Program);
  const context = createContext(ast, { path: 'main.js', resolve: () => null, names: NO_NAMES, majors });
  const [entry] = findEntries(startRun(context, { steps: [] }).module, scanOf(context).lockFunctions);
  if (!entry) throw new Error('the program leads to no Redis');
  const { stepResults, stopped, commands } = execute(context, { steps: [{ entry }] });
  const [stage] = stepResults;
  if (!stage) throw new Error(stopped ?? 'it did not end');
  const hasUnknownOption = commands.some(({ effects }) => effects.some((effect) => effect.hasUnknownOption));
  return { result: stage.result, hasUnknownOption };
}

/** The simulated replies beside the real ones; what is unknown takes any time to live for its real value. */
export function compared(simulated: Value, real: unknown): { simulated: unknown; real: unknown } {
  return { simulated: told(simulated, real), real };
}

function told(value: Value, real: unknown): unknown {
  switch (value.kind) {
    case 'constant':
      return value.value;
    case 'reply':
      return value.variants.includes(real as never) ? real : value.variants;
    case 'list':
      return value.items.map((item, index) => told(item, Array.isArray(real) ? real[index] : undefined));
    default:
      return typeof real === 'number' && real > 1_000 ? real : `unknown: ${value.id}`;
  }
}
