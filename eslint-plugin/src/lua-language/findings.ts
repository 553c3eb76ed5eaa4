/** What a `.lua` file does to locks without asking who holds them. */
import { findUnguardedLockEffects, type ScriptEffect } from 'lockproof-engine/lua';
import {
  hasLockWord,
  isAcquireName,
  isForcedName,
  isReleaseName,
  isRenewName,
} from 'lockproof-engine/vocabulary';

/** The name of the file and of its folder (`locks/release.lua`) tell what the script is for. */
export function findingsInFile(text: string, filename: string): ScriptEffect[] {
  const [folder = '', file = ''] = `/${filename}`.split(/[/\\]/).slice(-2);
  const name = file.replace(/\.lua$/i, '');
  const isForced = isForcedName(name);
  return findUnguardedLockEffects(text, {
    hasLockName: !isForced && (hasLockWord(`${folder} ${name}`) || isAcquireName(name)),
    isReleaseOrRenewal: !isForced && (isReleaseName(name) || isRenewName(name)),
  });
}
