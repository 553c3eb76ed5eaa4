/** Prints symbolic values and runs. */
import type { Command, Trace } from 'lockproof-engine';
import type { Step } from '../../eslint-plugin/engine/explore/plan.ts';
import type { TraceEvent } from '../../eslint-plugin/engine/interpreter/run.ts';
import type { Unknown, Value } from '../../eslint-plugin/engine/interpreter/values.ts';
import { printNode, printPlace, shorten } from './print.ts';

export function printValue(value: Value, depth = 3): string {
  if (depth === 0) return '…';
  const printAll = (parts: readonly Value[], separator = ', '): string =>
    parts.map((part) => printValue(part, depth - 1)).join(separator);
  switch (value.kind) {
    case 'constant':
      return shorten(value.id);
    case 'template':
      return printAll(value.parts, ' + ');
    case 'list':
      return `[${printAll(value.items)}]`;
    case 'object':
      return `{ ${shorten([...value.properties.keys()].join(', '))} }`;
    case 'fresh':
      return `<${value.source}>`;
    case 'reply':
      return value.variants.map(String).join(' or ');
    case 'unknown':
      if (value.origin === 'computed' || value.origin === 'result')
        return `${value.name}(${printAll(value.from)})`;
      return value.from[0] ? `${printValue(value.from[0], depth - 1)}.${value.name}` : value.name || '?';
    default:
      return `<${value.kind}>`;
  }
}

const ORIGINS: Readonly<Record<Unknown['origin'], string>> = {
  parameter: 'a parameter, whose caller this run does not include',
  import: 'an import that was not loaded; see shouldLoad and isWorthExecuting',
  global: 'a global without a model',
  field: 'a field whose value was not found',
  member: 'a member of an unknown value',
  result: 'the result of a call that was not run; see shouldEnter',
  computed: 'computed from a value that is not constant',
  state: 'state that an earlier request may have left',
};

/** The parts of a key that are no text, each with the reason, and with the unknown values that it comes from. */
export function printUnreadParts(key: Value, depth = 3): string[] {
  if (key.kind === 'template') return key.parts.flatMap((part) => printUnreadParts(part, depth));
  if (key.kind !== 'unknown' || depth === 0) return [];
  const source = [key.module && ` of ${key.module}`, key.guess && ` at ${printNode(key.guess.site)}`].join(
    '',
  );
  const inputs = key.from.flatMap((part) => printUnreadParts(part, depth - 1));
  return [`${printValue(key)}${source}: ${ORIGINS[key.origin]}`, ...inputs.map((line) => `  ${line}`)];
}

const printStep = (step: Step): string =>
  'entry' in step
    ? step.entry.name || printPlace(step.entry.node)
    : `the returned ${step.returned ?? 'function'}`;

/** The entries of a run, and how it departs from their default path. */
export function printPlan({ plan: { steps, interleaving, meanwhile, ...others } }: Trace): string {
  const variations = Object.entries(others).flatMap(([name, value]: [string, unknown]) => {
    const isEmpty = Array.isArray(value) ? value.length === 0 : value instanceof Map && value.size === 0;
    return value && !isEmpty ? name : [];
  });
  if (meanwhile) variations.unshift(`meanwhile ${printStep(meanwhile.step)}`);
  if (interleaving) variations.unshift(`${interleaving.when} at command ${interleaving.at}`);
  return [steps.map(printStep).join(', then '), ...variations].join('; ');
}

function printEffects({ number, effects, reply }: Command): string {
  const kinds = effects.map(({ kind, holder }) => (holder ? `${kind} on ${holder}'s key` : kind));
  return ` [command ${number}: ${kinds.join(', ') || 'no effect'}; reply ${reply ? printValue(reply) : 'unknown'}]`;
}

const printEvent = ({ site, kind, name, values }: TraceEvent): string =>
  `${printPlace(site)} ${kind} ${shorten(name)}(${values.map((value) => printValue(value)).join(', ')})`;

export function printTrace({ events, commands, run, stopped }: Trace): string[] {
  const lines = events.flatMap((event, index) => {
    const command = commands.find(({ eventIndex }) => eventIndex === index);
    const branches = run.branches.flatMap(({ eventIndex, site, value, loading }) =>
      eventIndex === index && site && !loading ? `${printNode(site)} is taken as ${String(value)}` : [],
    );
    return [...branches, printEvent(event) + (command ? printEffects(command) : '')];
  });
  return stopped ? [...lines, `stopped: ${stopped}`] : lines;
}
