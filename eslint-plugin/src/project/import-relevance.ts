/** Selects the imports that the engine executes. This is a heuristic: what a skipped module exports is unknown to the run. */
import { SENDS_ACQUIRE } from '../workspace/prefilter.js';
import type { ProjectModel } from './model.js';

/** Code that may lead to Redis, or hold the constants, tables and re-exports that keys and tokens come from. */
const RELEVANT_IMPORT =
  /lock|mutex|lease|leader|redis|valkey|\bnx\b|django\.core\.cache|^exports\.[\w$]+\s*=\s*['"`{]|\bexport\s+(?:\*|\{[^}]*\}\s*from|enum\b|const\s+[\w$]+\s*(?::[^=]*)?=\s*['"`{])|^(?:export )?const .*= new (?:Weak)?(?:Map|Set)\b/im;

const MAX_UTILITY_CHARS = 4_000;

/** A small module also counts if it may build a key, a token or an outcome such as `{ ok: true }`, or delete a key. */
const RELEVANT_UTILITY = [
  /(?:\breturn|=>|(?<![=!])=)\s*['"`]|Date\.now|process\.pid|hostname|random|uuid/i,
  /(?:\breturn|=>)\s*\(?\{\s*\w+:\s*true\b/,
  /\.(?:del|unlink)\(/,
];

export function isWorthExecuting(model: ProjectModel, importer: string, path: string): boolean {
  const isUtility = (): boolean => model.readCode(path).length <= MAX_UTILITY_CHARS;
  const isRelevant = model.derive('relevant', path, () => {
    const code = model.readCode(path);
    return (
      (isUtility() && RELEVANT_UTILITY.some((sign) => sign.test(code))) ||
      RELEVANT_IMPORT.test(code) ||
      model.helpers.exportedBy(path).length > 0
    );
  });
  // A module that acquires may pass its key or value through any of its utilities.
  return isRelevant || (model.workspace.index.passes(importer, SENDS_ACQUIRE) && isUtility());
}
