/** Tells the analysis which rules ESLint runs, so that it leaves out the replays of the others. */
import { isDeepStrictEqual } from 'node:util';
import { markRead } from 'lockproof-engine/reads';
import type { Model } from '../project/interfaces.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { listUnreportedIds } from '../rules/unreported.ts';
import { stored } from '../workspace/stored.ts';

const unreportedIn = new WeakMap<Model, ReadonlySet<string>>();

const inputOfRules = ({ id }: Model): string => `<running rules> ${id}`;

/** ESLint names only the rules of the linted file, so they also apply to each file that is analysed on its behalf. */
export function setRunningRules(model: Model, byName: ReadonlyMap<string, unknown>): void {
  const running = RULE_DEFINITIONS.filter(({ name }) => byName.has(name));
  // A rule that judges whole locks takes the findings of the configuration file's rules, whatever ESLint runs.
  const needsAll = running.some(({ checkVerdicts }) => checkVerdicts);
  const unreported = listUnreportedIds((rule) => needsAll || running.includes(rule));
  if (isDeepStrictEqual(unreported, unreportedIn.get(model))) return;
  unreportedIn.set(model, unreported);
  model.workspace.inputs.markChanged(inputOfRules(model));
}

/** Each file has an answer of its own, so that its stored results outlive the lint of a folder with other rules. */
export const askUnreported = stored<Model, [path: string], string[]>('unreported', (model) => {
  markRead(inputOfRules(model));
  return [...(unreportedIn.get(model) ?? [])];
});
