/** Finds the commands of a `.lua` file that change a lock without checking its owner. */
import { findUnguardedLockEffects, type ScriptEffect } from 'lockproof-engine/lua';
import {
  hasLockWord,
  isAcquireName,
  isForcedName,
  isReleaseName,
  isRenewName,
} from 'lockproof-engine/vocabulary';

/** Takes the script's purpose from the names of its file and folder, as in `locks/release.lua`. */
export function findingsInFile(text: string, filename: string): ScriptEffect[] {
  const [folder = '', file = ''] = `/${filename}`.split(/[/\\]/).slice(-2);
  const name = file.replace(/\.lua$/i, '');
  const isForced = isForcedName(name);
  return findUnguardedLockEffects(text, {
    hasLockName: !isForced && (hasLockWord(`${folder} ${name}`) || isAcquireName(name)),
    isReleaseOrRenewal: !isForced && (isReleaseName(name) || isRenewName(name)),
  });
}
