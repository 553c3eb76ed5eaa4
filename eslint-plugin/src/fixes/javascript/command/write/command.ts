/** Writes the edits for the form of one release or renewal. Its matcher has ruled out whatever could not be written. */
import type { DraftEdit } from '../../../plan/draft.js';
import type { CommandForm } from '../match/command.js';
import type { Target } from './atomic-call.js';
import { writeInPlace } from './in-place.js';
import { writePlainCommand, writeTokenAsValue } from './plain.js';

export function writeCommand(form: CommandForm, target: Target): DraftEdit[] {
  const { use, token } = target;
  switch (form.kind) {
    case 'plain':
      return writePlainCommand(form, target);
    case 'callback':
      return [writeInPlace(form, target)];
    case 'queued':
      // A check in front of a batch may decide about its other commands too, so it stays.
      return [...(use.guard?.owner ? writeTokenAsValue(use, token) : []), writeInPlace(form, target)];
  }
}
