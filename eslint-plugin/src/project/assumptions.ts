/** The engine models code that it cannot read as a correct lock operation. A verdict must not rest on that silently. */
import { localSite, OPAQUE_WRAPPER } from 'lockproof-engine';
import type { Lock, TracedCommand } from '../locks/index.js';
import type { OpenFile } from './open-file.js';
import { namesIn } from '../workspace/prefilter.js';
import { calleeName } from '../semantic/ast.js';
import { findAnnotation } from '../semantic/annotations.js';
import { locate } from '../semantic/sources.js';
import type { Gap } from './records.js';
import { createGap } from './texts.js';

/** The effects of a script that was read have their offsets in it. A configured wrapper's renewal is modelled as a script too. */
const isUnreadScript = ({ command, effect }: TracedCommand, settings: OpenFile['settings']): boolean =>
  command.name === 'eval' &&
  command.library === null &&
  effect.range === null &&
  !(command.site.type === 'CallExpression' && namesIn(settings).includes(calleeName(command.site) ?? ''));

/** `// lockproof: lock` on the acquire accepts the assumptions. */
export function listAssumptions({ settings }: OpenFile, { acquire, commands }: Lock): Gap[] {
  if (acquire && findAnnotation(acquire.call) === 'lock') return [];
  return commands.flatMap((traced) => {
    const { command } = traced;
    const isHelper = command.library === OPAQUE_WRAPPER;
    const location = isHelper || isUnreadScript(traced, settings) ? locate(localSite(command)) : null;
    return location
      ? createGap(isHelper ? 'helperNotRead' : 'scriptNotRead', location, settings.language)
      : [];
  });
}
