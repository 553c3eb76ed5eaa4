/** A helper's own file may not show that its key is a lock. A caller that acquires, works and releases through it does. */
import { blameSite } from 'lockproof-engine';
import type { OpenFile } from './open-file.js';
import type { Node } from '../support/types.js';
import { attempt } from '../workspace/errors.js';
import { idOfLocation } from './fragments.js';
import type { ProjectModel } from './model.js';
import { locate } from '../semantic/sources.js';

/** Maximum files analysed per helper. */
const MAX_CALLERS = 4;

/** Returns the acquires of the file's unconfirmed locks that a caller in another file confirms. */
export function findConfirmedByCallers(model: ProjectModel, file: OpenFile): Set<Node> {
  const { locks, undecided } = file.localLocks();
  const doubtful = [...locks, ...undecided].filter(({ confidence }) => confidence !== 'confirmed');
  const confirmed = new Set<Node>();
  for (const {
    acquire,
    releases: [release],
    commands,
  } of file.settings.imports ? doubtful : []) {
    const [acquirer, releaser] = [acquire?.names[0], release?.names[0]];
    const location = release && locate(release.call);
    if (!acquirer || !releaser || !location || !commands[0]) continue;
    const isConfirmed = model.workspace
      .search(file.path, [acquirer, releaser])
      .filter((path) => path !== file.path && model.isApplicationCode(path) && model.mayContainLock(path))
      .slice(0, MAX_CALLERS)
      .some((path) => listConfirmedSites(model, path).includes(idOfLocation(location)));
    if (isConfirmed) confirmed.add(commands[0].command.site);
  }
  return confirmed;
}

/** Where a defect of each command of a file's confirmed locks would be reported. */
const listConfirmedSites = (model: ProjectModel, path: string): string[] =>
  model.derive('confirmedSites', path, () => {
    const locks = attempt(() => model.open(path)?.localLocks().locks ?? []);
    return (locks instanceof Error ? [] : locks)
      .flatMap(({ confidence, commands }) => (confidence === 'confirmed' ? commands : []))
      .flatMap(({ command, effect }) => locate(blameSite(command, effect.key)) ?? [])
      .map(idOfLocation);
  });
