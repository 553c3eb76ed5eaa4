/** Reads `editor.codeActionsOnSave` as VS Code does. */
import { FIX_ALL } from '../protocol/names.ts';

/** True if the setting names our kind for this save, but VS Code asks for a wider kind instead. */
export function isDroppedOnSave(setting: unknown, isExplicit: boolean): boolean {
  const when: Record<string, unknown> = Array.isArray(setting)
    ? Object.fromEntries(setting.map((kind) => [String(kind), 'explicit']))
    : { ...(setting as object | null) };
  const own = when[FIX_ALL];
  const isAsked = own === 'always' || (isExplicit && (own === 'explicit' || own === true));
  return (
    isAsked &&
    Object.entries(when).some(([kind, value]) => FIX_ALL.startsWith(`${kind}.`) && value && value !== 'never')
  );
}
