import { formatChange } from '../../api/index.ts';
import type { TextChange } from './edits.ts';

/** The new text as the project's Prettier or Biome would write it, unless the file was not formatted before. */
export async function formatText({ path, before, after }: TextChange): Promise<string> {
  return (await formatChange({ path, before: before ?? '', after, edits: [] })).after;
}
