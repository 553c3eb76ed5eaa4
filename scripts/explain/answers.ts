/** Prints what `engine/lock/` answers about one path of a key. */
import type { Trace } from 'lockproof-engine';
import type { Life } from '../../eslint-plugin/engine/dist/checkers/lifetime/index.js';
import type { KeyOnPath } from '../../eslint-plugin/engine/dist/lock/key-on-path.js';
import { listWork } from '../../eslint-plugin/engine/dist/lock/work.js';
import { printBlock, printNode } from './print.js';

export function printWork(trace: Trace, { keyState }: KeyOnPath): string[] {
  const attempt = trace.commands.find(({ site }) => site === keyState.acquire.site);
  const work = attempt ? listWork(trace, attempt, keyState) : [];
  return printBlock(
    'Work, by listWork (engine/lock/work.ts):',
    work.map(({ site, kind, isRead }) => `${printNode(site)}: ${kind}${isRead ? ', only reads' : ''}`),
  );
}

export function printAnswers(key: KeyOnPath & Life): string[] {
  return [
    ...printBlock(
      'Uses:',
      key.uses.map(({ command, effect }) => `${printNode(command.site)}: ${effect.kind}`),
    ),
    ...printWork(key.baselineTrace, key),
    `Lifetime: ${key.lifetime}`,
  ];
}
