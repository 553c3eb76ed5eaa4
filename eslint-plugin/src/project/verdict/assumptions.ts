/** The engine models code that it cannot read as a correct lock operation. A verdict must not rest on that silently. */
import { localSite, OPAQUE_WRAPPER } from 'lockproof-engine';
import { listContradictions } from './assumed-callers.ts';
import { createBasis, isAccepted } from './basis.ts';
import type { FileLock, TracedCommand } from '../../locks/index.ts';
import type { OpenFile } from '../interfaces.ts';
import { namesIn } from '../../workspace/prefilter.ts';
import { calleeName } from '../../semantic/syntax/ast.ts';
import { locate } from '../../semantic/sources.ts';
import type { Basis, Gap } from '../records/index.ts';
import { createGap } from '../records/texts.ts';

/** The effects of a script that was read have their offsets in it. A configured wrapper's renewal is modelled as a script too. */
const isUnreadScript = ({ command, effect }: TracedCommand, settings: OpenFile['settings']): boolean =>
  command.name === 'eval' &&
  command.library === null &&
  effect.range === null &&
  !(command.site.type === 'CallExpression' && namesIn(settings).includes(calleeName(command.site) ?? ''));

export const listAssumptions = (file: OpenFile, lock: FileLock): Gap[] =>
  isAccepted(lock) ? [] : listUnreadCode(file, lock);

/** With `// lockproof: lock`, the code that was not read is an assumption instead of a gap. */
export const listAcceptedCode = (file: OpenFile, lock: FileLock): Basis[] =>
  (isAccepted(lock) ? listUnreadCode(file, lock) : []).map((gap) =>
    createBasis(
      gap.kind === 'scriptNotRead' ? 'acceptedScript' : 'acceptedHelper',
      gap,
      file.settings.language,
    ),
  );

/** These take an analysis of each calling file. */
export const listCallerGaps = (file: OpenFile, lock: FileLock): Gap[] =>
  isAccepted(lock) || !file.settings.imports ? [] : listContradictions(file, lock);

function listUnreadCode({ settings }: OpenFile, { commands }: FileLock): Gap[] {
  return commands.flatMap((traced) => {
    const { command } = traced;
    const isHelper = command.library === OPAQUE_WRAPPER;
    const location = isHelper || isUnreadScript(traced, settings) ? locate(localSite(command)) : null;
    return location
      ? createGap(isHelper ? 'helperNotRead' : 'scriptNotRead', location, settings.language)
      : [];
  });
}
