/** With two lock files, an install updates only one of them, and CI may read the other. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Localized } from '../../support/text.ts';
import { Problem } from '../shared/command.ts';
import { CHOSEN_MANAGER, listManagersIn } from '../shared/project.ts';
import { findInstallRoot } from '../workspaces.ts';
import type { Terminal } from '../shared/terminal.ts';
import type { INSTALL_TEXTS } from './texts.ts';

/**
 * Asks for the package manager if the project's files leave it open. `--yes` is no answer to that.
 * @throws Problem without an answer
 */
export async function chooseManager(
  folder: string,
  terminal: Pick<Terminal, 'ask'>,
  texts: Localized<typeof INSTALL_TEXTS>,
): Promise<void> {
  const { root } = findInstallRoot(folder);
  const managers = listManagersIn(root);
  if (managers.length < 2) return;
  const files = managers
    .flatMap((each) => each.files)
    .filter((file) => existsSync(join(root, file)))
    .join(', ');
  for (const { name } of managers)
    if (await terminal.ask(texts.useManager(files, name))) {
      process.env[CHOSEN_MANAGER] = name;
      return;
    }
  throw new Problem(texts.severalManagers(files));
}
